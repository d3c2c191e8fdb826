// The pages on which a user approves a token for a command line.

internal import HTTPService
internal import Operations

extension Page {
    /// The field that only the form of ``approval(of:_:as:)`` has.
    static let approvalField = "approve"

    func loginCodeForm() -> HTTPResponse {
        page(
            localized("Sign in for the command line", "为命令行登录"),
            """
            <form><label>\(localized("The code that rota login shows", "rota login 显示的代码"))
            <input name="code" autocomplete="off" autocapitalize="characters" required autofocus>
            </label><button>\(localized("Continue", "继续"))</button></form>
            """
        )
    }

    /// Shows who asks, since a stranger could have sent the user the link to this page.
    func approval(of login: PendingLogin, _ code: LoginCode, as user: String) -> HTTPResponse {
        let request = localized(
            "“\(login.name)” at \(login.address) asks for a token with all your rights.",
            "位于 \(login.address) 的“\(login.name)”请求一个拥有您全部权限的令牌。"
        )
        let caution = localized(
            "Approve only if you have just run rota login yourself, and it shows this code:",
            "仅当您刚刚亲自运行了 rota login，且它显示以下代码时才批准："
        )
        return page(
            localized("Sign in the command line as \(user)?", "以 \(user) 的身份登录命令行？"),
            """
            <p>\(request)</p><p>\(caution)</p><h1><code>\(code.description)</code></h1>
            <form method="post">
            <button name="\(Self.approvalField)" value="1">\(localized("Approve", "批准"))</button>
            </form>
            """
        )
    }

    func approved() -> HTTPResponse {
        page(
            localized("The command line is signed in", "命令行已登录"),
            "<p>\(localized("You can close this page.", "您可以关闭此页面。"))</p>"
        )
    }
}
