#pragma once
#include <libpq-fe.h>
#include <netdb.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

// getaddrinfo_a(3), which glibc declares under `_GNU_SOURCE` only; under that, Swift would see some
// types twice.
struct cpostgres_question {
  const char *name;
  const char *service;
  const struct addrinfo *request;
  struct addrinfo *result;
  int status;
  int reserved[5];
};
enum { CPOSTGRES_NOWAIT = 1, CPOSTGRES_IN_PROGRESS = -100, CPOSTGRES_NOT_CANCELLED = -102 };
int cpostgres_ask(int mode, struct cpostgres_question *list[], int count, void *event) __asm__("getaddrinfo_a");
int cpostgres_wait(struct cpostgres_question *list[], int count, const struct timespec *limit) __asm__("gai_suspend");
int cpostgres_status(struct cpostgres_question *question) __asm__("gai_error");
int cpostgres_cancel(struct cpostgres_question *question) __asm__("gai_cancel");

// There only under ThreadSanitizer, which crashes in the thread that glibc starts for a question.
extern void __tsan_init(void) __attribute__((weak));

/// The addresses of a host, for `freeaddrinfo`; 0 if they could not be had within `milliseconds`.
///
/// libpq would ask the name server itself, and wait for it as long as that takes. A question that can
/// be neither answered nor taken back in time is left to end by itself, with what it needs.
static inline struct addrinfo *cpostgres_addresses(const char *name, int milliseconds) {
  if (__tsan_init) {
    struct addrinfo stream = {.ai_socktype = SOCK_STREAM}, *found = 0;
    return getaddrinfo(name, 0, &stream, &found) == 0 ? found : 0;
  }
  struct cpostgres_question *question = calloc(1, sizeof *question);
  struct addrinfo *hints = calloc(1, sizeof *hints);
  char *copy = strdup(name);
  if (!question || !hints || !copy) return 0;
  hints->ai_socktype = SOCK_STREAM;
  question->name = copy;
  question->request = hints;
  struct cpostgres_question *questions[1] = {question};
  struct timespec limit = {milliseconds / 1000, milliseconds % 1000 * 1000000L};
  int code = cpostgres_ask(CPOSTGRES_NOWAIT, questions, 1, 0);
  if (code == 0) {
    cpostgres_wait(questions, 1, &limit);
    code = cpostgres_status(question);
    if (code == CPOSTGRES_IN_PROGRESS && cpostgres_cancel(question) == CPOSTGRES_NOT_CANCELLED) return 0;
  }
  struct addrinfo *found = code == 0 ? question->result : 0;
  free(copy);
  free(hints);
  free(question);
  return found;
}

/// The field codes are character macros, which Swift does not import as `int`.
static inline int cpostgres_severity_field(void) { return PG_DIAG_SEVERITY_NONLOCALIZED; }
static inline int cpostgres_code_field(void) { return PG_DIAG_SQLSTATE; }
static inline int cpostgres_message_field(void) { return PG_DIAG_MESSAGE_PRIMARY; }
static inline int cpostgres_source_function_field(void) { return PG_DIAG_SOURCE_FUNCTION; }
static inline int cpostgres_detail_field(void) { return PG_DIAG_MESSAGE_DETAIL; }
