namespace MgrPlatform.Wire.Maps.Mon;

/// <summary>The features of monitors, as recorded in the monmap. Bits without a name here are preserved.</summary>
[Flags]
public enum MonFeatures : ulong
{
    None = 0,
    Kraken = 1UL << 0,
    Luminous = 1UL << 1,
    Mimic = 1UL << 2,
    OsdMapPrune = 1UL << 3,
    Nautilus = 1UL << 4,
    Octopus = 1UL << 5,
    Pacific = 1UL << 6,
    ElectorPinging = 1UL << 7,
    Quincy = 1UL << 8,
    Reef = 1UL << 9,
    Squid = 1UL << 10,
    Tentacle = 1UL << 11,
    Umbrella = 1UL << 12,
    CephxAes256k = 1UL << 31,
    NvmeofBeaconDiff = 1UL << 32,

    /// <summary>An mgrp feature bit, far from Ceph's bits: the stores use format 2.</summary>
    MgrpFormat2 = 1UL << 56,

    /// <summary>All features of a 16.2.15 monitor.</summary>
    AllOfPacific = 0xff,
}
