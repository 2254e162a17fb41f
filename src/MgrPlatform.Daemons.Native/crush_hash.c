// CrushHash.Of(input, id, attempt) for many IDs, with AVX2.
//
// NativeAOT compiles all C# for one instruction set, and Avx2.IsSupported is the constant false unless every CPU must have AVX. A C
// compiler can choose the instruction set per function, so one executable can use AVX2 and still run on older CPUs.
// AVX-512 was no faster for buckets of up to 50 items.

typedef unsigned int uint32;

// The caller's arrays are not aligned to the vector size.
typedef uint32 vector __attribute__((vector_size(32), aligned(4), may_alias));

#define LANES 8
#define SEED 1315423911
#define FIRST_FILLER 231232
#define SECOND_FILLER 1232

#define MIX(a, b, c)             \
    a = (a - b - c) ^ (c >> 13); \
    b = (b - c - a) ^ (a << 8);  \
    c = (c - a - b) ^ (b >> 13); \
    a = (a - b - c) ^ (c >> 12); \
    b = (b - c - a) ^ (a << 16); \
    c = (c - a - b) ^ (b >> 5);  \
    a = (a - b - c) ^ (c >> 3);  \
    b = (b - c - a) ^ (a << 10); \
    c = (c - a - b) ^ (b >> 15)

// Nonzero if both the CPU and the operating system support AVX2.
int mgrp_has_avx2(void)
{
    __builtin_cpu_init();
    return __builtin_cpu_supports("avx2");
}

// Hashes whole vectors only, so the count must be a multiple of LANES.
__attribute__((target("avx2")))
void mgrp_crush_hash_avx2(uint32 input, const uint32 *ids, uint32 attempt, uint32 *hashes, int count)
{
    const vector zero = {0};
    for (int at = 0; at + LANES <= count; at += LANES) {
        vector a = zero + input;
        vector b = *(const vector *)(ids + at);
        vector c = zero + attempt;
        vector x = zero + FIRST_FILLER;
        vector y = zero + SECOND_FILLER;
        vector hash = SEED ^ a ^ b ^ c;
        MIX(a, b, hash);
        MIX(c, x, hash);
        MIX(y, a, hash);
        MIX(b, x, hash);
        MIX(y, c, hash);
        *(vector *)(hashes + at) = hash;
    }
}
