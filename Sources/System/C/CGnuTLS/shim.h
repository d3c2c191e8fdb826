#pragma once
#include <gnutls/abstract.h>
#include <gnutls/x509.h>

/// `GNUTLS_CURVE_TO_BITS` is a macro.
static inline unsigned cgnutls_p256(void) { return GNUTLS_CURVE_TO_BITS(GNUTLS_ECC_CURVE_SECP256R1); }

/// `gnutls_free` is a variable that a macro hides.
static inline void cgnutls_free(void *memory) { gnutls_free(memory); }
