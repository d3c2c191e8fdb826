// Tells ThreadSanitizer when one thread hands Swift's Mutex to another.
//
// The sanitizer sees a Mutex that is free, since that code is inlined. Under contention the standard library, which is not instrumented,
// takes over, and all that the Mutex protects would be reported as a race. scripts/tsan has the linker call these functions instead.

#include <sanitizer/tsan_interface.h>
#include <stdint.h>

// `_MutexHandle._lockSlow(_:)` and `_MutexHandle._unlockSlow()`, whose `self` is the address of the lock.
#define LOCK "$s15Synchronization12_MutexHandleV9_lockSlowyys6UInt32VF"
#define UNLOCK "$s15Synchronization12_MutexHandleV11_unlockSlowyyF"
#define METHOD __attribute__((swiftcall))
#define SELF __attribute__((swift_context))

METHOD void real_lock(uint32_t thread, SELF void *mutex) __asm__("__real_" LOCK);
METHOD void real_unlock(SELF void *mutex) __asm__("__real_" UNLOCK);
METHOD void lock(uint32_t thread, SELF void *mutex) __asm__("__wrap_" LOCK);
METHOD void unlock(SELF void *mutex) __asm__("__wrap_" UNLOCK);

METHOD void lock(uint32_t thread, SELF void *mutex) {
    real_lock(thread, mutex);
    __tsan_acquire(mutex);
}

METHOD void unlock(SELF void *mutex) {
    __tsan_release(mutex);
    real_unlock(mutex);
}
