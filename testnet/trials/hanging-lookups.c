// For LD_PRELOAD: the name service never answers for the user "hangs" and the host "hangs.test".
#define _GNU_SOURCE
#include <dlfcn.h>
#include <netdb.h>
#include <pwd.h>
#include <string.h>
#include <unistd.h>

int getpwnam_r(const char *name, struct passwd *entry, char *buffer, size_t size, struct passwd **found) {
  while (strcmp(name, "hangs") == 0) pause();
  return ((typeof(getpwnam_r) *)dlsym(RTLD_NEXT, "getpwnam_r"))(name, entry, buffer, size, found);
}

int getaddrinfo(const char *name, const char *service, const struct addrinfo *hints, struct addrinfo **found) {
  while (name && strcmp(name, "hangs.test") == 0) pause();
  return ((typeof(getaddrinfo) *)dlsym(RTLD_NEXT, "getaddrinfo"))(name, service, hints, found);
}
