package kotlin.coroutines;

/** Stands for the last parameter that Kotlin's compiler gives a suspend fun. */
public interface Continuation<T> {}
