"""The mail server, which some pages of the manual take for granted."""

from email.message import Message

from aiosmtpd import handlers
from aiosmtpd.controller import Controller

from harness.cluster import free_port
from harness.guide_reader import GuideReader


class Mailbox(handlers.Message):
    """Receives mail in place of mail.example.com, until the page ends."""

    def __init__(self, reader: GuideReader) -> None:
        super().__init__()
        self.mails: list[Message] = []
        server = Controller(self, hostname="127.0.0.1", port=free_port(), server_hostname="localhost", ready_timeout=60)
        server.start()
        reader.stack.callback(server.stop)
        self.url = reader.replacements["smtp://mail.example.com:587"] = f"smtp://127.0.0.1:{server.port}"

    def handle_message(self, message: Message) -> None:
        self.mails.append(message)

    def mails_to(self, address: str) -> list[Message]:
        return [mail for mail in self.mails if mail["X-RcptTo"] == address]
