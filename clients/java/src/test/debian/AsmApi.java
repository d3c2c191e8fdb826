package org.springframework.cglib.core;

import org.springframework.asm.Opcodes;

/**
 * Stands before the class of this name in Debian 12's Spring, which asks its ASM 6 for version 7,
 * and so can make no proxy of a class.
 */
final class AsmApi {
    private AsmApi() {}

    static int value() {
        return Opcodes.ASM6;
    }
}
