// The physical limit of a page: libmicrohttpd sends the bytes of standard input to everybody. Usage: bare-page PORT
#include <arpa/inet.h>
#include <microhttpd.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

static enum MHD_Result answer(void *page, struct MHD_Connection *connection, const char *url, const char *method, const char *version,
                              const char *body, size_t *size, void **state) {
    // An answer at the first call would close the connection.
    if (*state == NULL) {
        *state = page;
        return MHD_YES;
    }
    return MHD_queue_response(connection, 200, page);
}

int main(int count, char **words) {
    static char bytes[1 << 22];
    if (count != 2) return 2;
    struct MHD_Response *page = MHD_create_response_from_buffer(fread(bytes, 1, sizeof bytes, stdin), bytes, MHD_RESPMEM_PERSISTENT);
    struct sockaddr_in address = {.sin_family = AF_INET, .sin_port = htons(atoi(words[1])), .sin_addr = {htonl(INADDR_LOOPBACK)}};
    if (!MHD_start_daemon(MHD_USE_EPOLL_INTERNAL_THREAD, 0, NULL, NULL, answer, page, MHD_OPTION_SOCK_ADDR, &address, MHD_OPTION_END)) return 1;
    pause();
}
