namespace MgrPlatform.Wire.Cephx;

/// <summary>Supplies secure random bytes. This project generates none; daemons pass <c>RandomNumberGenerator.Fill</c>.</summary>
public delegate void FillRandom(Span<byte> destination);
