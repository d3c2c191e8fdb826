// The pieces that every run must cost, each alone: floor PIECE BATCHES SIZE TARGET
//
//   commits    claims rows of the table "floor" in the database TARGET, and records their ends
//   call       posts to the URL TARGET through libcurl
//   socket     sends orders to another thread, which sends reports back
//   journal    appends orders and reports to the file TARGET
#include <curl/curl.h>
#include <fcntl.h>
#include <libpq-fe.h>
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

enum { ORDER = 256, REPORT = 128, LARGEST_BATCH = 4096 };

static long batches, size;
static const char *target;
static char bytes[LARGEST_BATCH * ORDER];

static void demand(int holds, const char *what) {
    if (holds) return;
    fprintf(stderr, "floor: %s\n", what);
    exit(1);
}

static void commits(void) {
    const char *names[] = {"claim", "end"};
    const char *statements[] = {"UPDATE floor SET state = 1 WHERE key >= $1 AND key < $2 AND state = 0 RETURNING key, payload",
                                "UPDATE floor SET state = 2, at = now() WHERE key >= $1 AND key < $2 AND state = 1"};
    PGconn *server = PQconnectdb(target);
    for (int step = 0; step < 2; step++) {
        PGresult *result = PQprepare(server, names[step], statements[step], 0, NULL);
        demand(PQresultStatus(result) == PGRES_COMMAND_OK, PQerrorMessage(server));
    }
    for (long batch = 0; batch < batches; batch++) {
        char from[24], to[24];
        sprintf(from, "%ld", batch * size);
        sprintf(to, "%ld", (batch + 1) * size);
        for (int step = 0; step < 2; step++) {
            PGresult *result = PQexecPrepared(server, names[step], 2, (const char *[]){from, to}, NULL, NULL, 0);
            demand(!*PQerrorMessage(server), PQerrorMessage(server));
            demand(atol(PQcmdTuples(result)) == size, "the table has too few waiting rows");
            PQclear(result);
        }
    }
    PQfinish(server);
}

static size_t discard(char *data, size_t width, size_t count, void *context) { return width * count; }

static void call(void) {
    CURLM *multi = curl_multi_init();
    curl_multi_setopt(multi, CURLMOPT_MAXCONNECTS, size);
    CURL *handles[LARGEST_BATCH];
    for (long index = 0; index < size; index++) {
        handles[index] = curl_easy_init();
        curl_easy_setopt(handles[index], CURLOPT_URL, target);
        curl_easy_setopt(handles[index], CURLOPT_PROXY, "");
        curl_easy_setopt(handles[index], CURLOPT_NOSIGNAL, 1L);
        curl_easy_setopt(handles[index], CURLOPT_WRITEFUNCTION, discard);
    }
    for (long batch = 0; batch < batches; batch++) {
        for (long index = 0; index < size; index++) {
            char *body = bytes + index * ORDER;
            sprintf(body, "{\"order\":%ld}", batch * size + index);
            curl_easy_setopt(handles[index], CURLOPT_POSTFIELDS, body);
            curl_multi_add_handle(multi, handles[index]);
        }
        int left;
        do {
            demand(curl_multi_perform(multi, &left) == CURLM_OK, "libcurl has failed");
            if (left) curl_multi_poll(multi, NULL, 0, 1000, NULL);
        } while (left);
        for (CURLMsg *ended; (ended = curl_multi_info_read(multi, &left));) {
            demand(ended->data.result == CURLE_OK, curl_easy_strerror(ended->data.result));
            curl_multi_remove_handle(multi, ended->easy_handle);
        }
    }
}

static void put(int file, long each) { demand(write(file, bytes, size * each) == size * each, "a write was cut"); }

static void get(int peer, long each) { demand(recv(peer, bytes, size * each, MSG_WAITALL) == size * each, "a read was cut"); }

static void *report(void *peer) {
    for (long batch = 0; batch < batches; batch++) {
        get(*(int *)peer, ORDER);
        put(*(int *)peer, REPORT);
    }
    return NULL;
}

static void exchange(void) {
    int ends[2];
    pthread_t runner;
    demand(socketpair(AF_UNIX, SOCK_STREAM, 0, ends) == 0, "cannot make a socket");
    demand(pthread_create(&runner, NULL, report, &ends[1]) == 0, "cannot start a thread");
    for (long batch = 0; batch < batches; batch++) {
        put(ends[0], ORDER);
        get(ends[0], REPORT);
    }
    pthread_join(runner, NULL);
}

static void journal(void) {
    int file = open(target, O_WRONLY | O_CREAT | O_APPEND, 0600);
    demand(file >= 0, "cannot open the journal");
    for (long batch = 0; batch < batches; batch++) {
        put(file, ORDER);
        put(file, REPORT);
    }
}

int main(int count, char **words) {
    demand(count == 5, "see the head of floor.c");
    batches = atol(words[2]);
    size = atol(words[3]);
    target = words[4];
    demand(size > 0 && size <= LARGEST_BATCH, "a batch must have 1 to 4096 runs");
    if (strcmp(words[1], "commits") == 0) commits();
    else if (strcmp(words[1], "call") == 0) call();
    else if (strcmp(words[1], "socket") == 0) exchange();
    else if (strcmp(words[1], "journal") == 0) journal();
    else demand(0, "see the head of floor.c");
}
