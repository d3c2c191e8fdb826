// What the race of timers needs beside Rota, in C so that it leaves the cores to those who race.
//
//   load receive PORT                      answers 204, or "ok" to POST /ok; GET /seen says "COUNT DISTINCT LAST", /forget resets
//                                          (calls are told apart by the number in their body, {"order":NUMBER})
//   load put PORT TOKEN JOB COUNT TIME     eight clients set a timer with each request
//   load insert DATABASE COUNT TIME        eight clients commit a row of the bare table each
//   load empty DATABASE PORT               eight clients empty it by SKIP LOCKED, with a call for each row
#define _GNU_SOURCE
#include <arpa/inet.h>
#include <libpq-fe.h>
#include <netinet/tcp.h>
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/epoll.h>
#include <time.h>
#include <unistd.h>

enum { CLIENTS = 8, SOCKETS = 4096, ROOM = 4096, ORDERS = 1 << 20 };

static char **words;

static void demand(int holds, const char *what) {
    if (holds) return;
    fprintf(stderr, "load: %s\n", what);
    exit(1);
}

static struct sockaddr_in loopback(const char *port) {
    return (struct sockaddr_in){AF_INET, htons(atoi(port)), {htonl(INADDR_LOOPBACK)}, {0}};
}

static int dial(const char *port) {
    struct sockaddr_in address = loopback(port);
    int peer = socket(AF_INET, SOCK_STREAM, 0);
    setsockopt(peer, IPPROTO_TCP, TCP_NODELAY, &(int){1}, sizeof(int));
    demand(connect(peer, (struct sockaddr *)&address, sizeof address) == 0, "nobody listens");
    return peer;
}

// Whether the text is a whole request or answer.
static int is_whole(const char *text) {
    const char *end = strstr(text, "\r\n\r\n");
    const char *length = strcasestr(text, "content-length:");
    return end && strlen(end + 4) >= (length ? strtoul(length + 15, NULL, 10) : 0);
}

static void call(int peer, const char *line, const char *token, const char *body) {
    char text[ROOM];
    int size = snprintf(text, ROOM,
                        "%s HTTP/1.1\r\nHost: 127.0.0.1\r\nAuthorization: Bearer %s\r\n"
                        "Content-Type: application/json\r\nContent-Length: %zu\r\n\r\n%s",
                        line, token, strlen(body), body);
    demand(write(peer, text, size) == size, "a request was cut");
    size = 0;
    do {
        ssize_t count = read(peer, text + size, ROOM - 1 - size);
        demand(count > 0, "an answer was cut");
        size += count;
        text[size] = 0;
    } while (!is_whole(text));
    demand(text[9] == '2', text);
}

static void answer(int peer, const char *request) {
    static long count, distinct;
    static char seen[ORDERS];
    static double last;
    char text[200] = "HTTP/1.1 204 No Content\r\n\r\n";
    if (strncmp(request, "GET /seen", 9) == 0) {
        sprintf(text, "HTTP/1.1 200 OK\r\nContent-Length: 50\r\n\r\n%10ld %19ld %19.6f", count, distinct, last);
    } else if (strncmp(request, "GET /forget", 11) == 0) {
        count = distinct = 0;
        memset(seen, 0, sizeof seen);
    } else {
        struct timespec now;
        clock_gettime(CLOCK_REALTIME, &now);
        last = now.tv_sec + now.tv_nsec / 1e9;
        count++;
        const char *order = strstr(request, "\"order\":");
        unsigned long number = order ? strtoul(order + 8, NULL, 10) : 0;
        demand(number < ORDERS, "an order's number is too large");
        distinct += !seen[number];
        seen[number] = 1;
        if (strncmp(request, "POST /ok", 8) == 0) strcpy(text, "HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\nok");
    }
    demand(write(peer, text, strlen(text)) > 0, "a caller has left");
}

static void receive(void) {
    static char requests[SOCKETS][ROOM];
    struct sockaddr_in address = loopback(words[0]);
    int door = socket(AF_INET, SOCK_STREAM, 0);
    int poll = epoll_create1(0);
    setsockopt(door, SOL_SOCKET, SO_REUSEADDR, &(int){1}, sizeof(int));
    demand(bind(door, (struct sockaddr *)&address, sizeof address) == 0 && listen(door, SOCKETS) == 0, "the port is taken");
    epoll_ctl(poll, EPOLL_CTL_ADD, door, &(struct epoll_event){EPOLLIN, {.fd = door}});
    for (;;) {
        struct epoll_event events[64];
        for (int index = epoll_wait(poll, events, 64, -1) - 1; index >= 0; index--) {
            int peer = events[index].data.fd;
            if (peer == door) {
                peer = accept(door, NULL, NULL);
                demand(peer >= 0 && peer < SOCKETS, "too many callers");
                requests[peer][0] = 0;
                epoll_ctl(poll, EPOLL_CTL_ADD, peer, &(struct epoll_event){EPOLLIN, {.fd = peer}});
                continue;
            }
            char *request = requests[peer];
            size_t size = strlen(request);
            ssize_t count = read(peer, request + size, ROOM - 1 - size);
            if (count <= 0) {
                close(peer);
                continue;
            }
            request[size + count] = 0;
            if (!is_whole(request)) continue;
            answer(peer, request);
            request[0] = 0;
        }
    }
}

static void *put(void *client) {
    int peer = dial(words[0]);
    char line[200], body[200];
    for (long number = (long)client; number < atol(words[3]); number += CLIENTS) {
        sprintf(line, "PUT /v1/jobs/%s/timers/%ld", words[2], number);
        sprintf(body, "{\"at\":\"%s\",\"payload\":{\"order\":%ld}}", words[4], number);
        call(peer, line, words[1], body);
    }
    return NULL;
}

static PGconn *prepare(const char *statement) {
    PGconn *server = PQconnectdb(words[0]);
    demand(PQresultStatus(PQprepare(server, "", statement, 0, NULL)) == PGRES_COMMAND_OK, PQerrorMessage(server));
    return server;
}

static void *insert(void *client) {
    PGconn *server = prepare("INSERT INTO bare VALUES ($1::text, $2, '{\"order\":' || $1::text || '}')");
    char key[32];
    for (long number = (long)client; number < atol(words[1]); number += CLIENTS) {
        sprintf(key, "%ld", number);
        PGresult *result = PQexecPrepared(server, "", 2, (const char *[]){key, words[2]}, NULL, NULL, 0);
        demand(PQresultStatus(result) == PGRES_COMMAND_OK, PQerrorMessage(server));
        PQclear(result);
    }
    return NULL;
}

static void *empty(void *client) {
    PGconn *server = prepare("DELETE FROM bare WHERE key = ANY(ARRAY(SELECT key FROM bare WHERE due <= now() "
                             "ORDER BY due LIMIT 250 FOR UPDATE SKIP LOCKED)) RETURNING payload");
    int peer = dial(words[1]);
    for (int count = 1; count > 0;) {
        PGresult *rows = PQexecPrepared(server, "", 0, NULL, NULL, NULL, 0);
        demand(PQresultStatus(rows) == PGRES_TUPLES_OK, PQerrorMessage(server));
        count = PQntuples(rows);
        for (int row = 0; row < count; row++) call(peer, "POST /", "", PQgetvalue(rows, row, 0));
        PQclear(rows);
    }
    return client;
}

int main(int count, char **arguments) {
    demand(count > 2, "see the head of load.c");
    words = arguments + 2;
    if (strcmp(arguments[1], "receive") == 0) receive();
    void *(*work)(void *) = strcmp(arguments[1], "put") == 0 ? put : strcmp(arguments[1], "insert") == 0 ? insert : empty;
    pthread_t clients[CLIENTS];
    for (long client = 0; client < CLIENTS; client++) pthread_create(&clients[client], NULL, work, (void *)client);
    for (long client = 0; client < CLIENTS; client++) pthread_join(clients[client], NULL);
}
