using System.Globalization;
using MgrPlatform.Commands;
using MgrPlatform.Wire.Maps.Osd;

namespace MgrPlatform.Monitor.Services.Osd;

/// <summary>
/// Lists the pool options and validates their values. OSDs trust the values in the map, and some abort on an unknown one, so a
/// value must be checked before it is stored. Pure.
/// </summary>
internal static class PoolOptionValues
{
    public const int PgCountMin = 15;
    public const int PgCountMax = 23;

    // In seconds. After a primary fails, its successor must wait until the read lease has expired.
    private const double MaxLease = 3600;
    private const string Unset = "unset";

    /// <summary>Each option's name, its key in the encoded map, and its type.</summary>
    public static IReadOnlyList<(string Name, int Number, PoolOptionKind Kind)> Known { get; } =
    [
        ("scrub_min_interval", 0, PoolOptionKind.Real), ("scrub_max_interval", 1, PoolOptionKind.Real),
        ("deep_scrub_interval", 2, PoolOptionKind.Real), ("recovery_priority", 3, PoolOptionKind.Integer),
        ("recovery_op_priority", 4, PoolOptionKind.Integer), ("scrub_priority", 5, PoolOptionKind.Integer),
        ("compression_mode", 6, PoolOptionKind.Text), ("compression_algorithm", 7, PoolOptionKind.Text),
        ("compression_required_ratio", 8, PoolOptionKind.Real), ("compression_max_blob_size", 9, PoolOptionKind.Integer),
        ("compression_min_blob_size", 10, PoolOptionKind.Integer), ("csum_type", 11, PoolOptionKind.Integer),
        ("csum_max_block", 12, PoolOptionKind.Integer), ("csum_min_block", 13, PoolOptionKind.Integer),
        ("fingerprint_algorithm", 14, PoolOptionKind.Text), ("pg_num_min", PgCountMin, PoolOptionKind.Integer),
        ("target_size_bytes", 16, PoolOptionKind.Integer), ("target_size_ratio", 17, PoolOptionKind.Real),
        ("pg_autoscale_bias", 18, PoolOptionKind.Real), ("read_lease_interval", 19, PoolOptionKind.Real),
        ("dedup_tier", 20, PoolOptionKind.Integer), ("dedup_chunk_algorithm", 21, PoolOptionKind.Text),
        ("dedup_cdc_chunk_size", 22, PoolOptionKind.Integer), ("pg_num_max", PgCountMax, PoolOptionKind.Integer),
        ("read_ratio", 24, PoolOptionKind.Integer), ("pct_update_delay", 25, PoolOptionKind.Integer),
    ];

    // Ceph numbers these checksum types from 1.
    private static readonly string[] Checksums = ["none", "xxhash32", "xxhash64", "crc32c", "crc32c_16", "crc32c_8"];

    public static object Shown(string option, long number) =>
        option == "csum_type" && Checksums.ElementAtOrDefault((int)number - 1) is { } name ? name : number;

    /// <summary>Returns the value of an integer option, or 0 if it is not set.</summary>
    public static long Number(PgPool pool, int option) => pool.Options.Values.TryGetValue(option, out var value) ? value.Integer : 0;

    /// <summary>Parses and validates an option's value for a pool.</summary>
    /// <param name="findPool">Returns a pool's ID by its name.</param>
    /// <returns>Null if the option is to be unset.</returns>
    /// <exception cref="CommandException">The value is not valid for this option.</exception>
    public static PoolOption? Read(
        (string Name, int Number, PoolOptionKind Kind) option, string value, PgPool pool, Func<string, long?> findPool)
    {
        if (value == Unset)
        {
            return null;
        }

        switch (option.Name)
        {
            case "compression_mode":
                return Choice(value, "compression mode", "none", "passive", "aggressive", "force");
            case "compression_algorithm":
                return Choice(value, option.Name, "none", "snappy", "zlib", "zstd", "lz4");
            case "fingerprint_algorithm":
                return Choice(value, option.Name, "sha1", "sha256", "sha512");
            case "dedup_chunk_algorithm":
                return Choice(value, option.Name, "fastcdc", "fixed");
            case "csum_type":
                return PoolOption.Of(ChecksumType(value));
            case "dedup_tier":
                return PoolOption.Of(Tier(value, pool, findPool));
            case var _ when option.Kind == PoolOptionKind.Real:
                return Real(option.Name, value) is var real and not 0 ? PoolOption.Of(real) : null;
            default:
                return Integer(option.Name, value, pool) is var number and not 0 ? PoolOption.Of(number) : null;
        }
    }

    /// <summary>Parses an integer with an optional sign.</summary>
    public static long ParseInteger(string value) =>
        long.TryParse(value, NumberStyles.AllowLeadingWhite | NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var number)
            ? number
            : throw Invalid($"error parsing integer value '{value}': Expected option value to be integer, got '{value}'");

    private static PoolOption Choice(string value, string what, params ReadOnlySpan<string> known) => known.Contains(value)
        ? PoolOption.Of(value)
        : throw Invalid($"unrecognized {what} '{value}'");

    private static long ChecksumType(string value) =>
        Array.IndexOf(Checksums, value) is >= 0 and var at ? at + 1 : throw Invalid($"unrecognized csum_type '{value}'");

    private static long Tier(string value, PgPool pool, Func<string, long?> findPool)
    {
        if (long.TryParse(value, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out _))
        {
            throw Invalid("expecting value 'pool name'");
        }

        return pool.Type == PoolType.Erasure
            ? throw new CommandException(Errno.NotSupported, "an erasure-coded pool cannot be a base tier")
            : findPool(value) ?? throw OsdArguments.NoSuchPool(value);
    }

    private static double Real(string name, string value)
    {
        if (!double.TryParse(value, NumberStyles.Float, CultureInfo.InvariantCulture, out var number) || !double.IsFinite(number))
        {
            throw Invalid($"error parsing floating point value '{value}': strict_strtod: expected double, got: '{value}'");
        }

        return name switch
        {
            "compression_required_ratio" when number is < 0 or > 1 =>
                throw Invalid($"compression_required_ratio is out of range (0-1): '{value}'"),
            "target_size_ratio" when number < 0 => throw Invalid("target_size_ratio cannot be negative"),
            "pg_autoscale_bias" when number is < 0 or > 1000 => throw Invalid("pg_autoscale_bias must be between 0 and 1000"),
            "read_lease_interval" when number is < 0 or > MaxLease => throw Invalid(string.Create(
                CultureInfo.InvariantCulture,
                $"read_lease_interval must be between 0 and {MaxLease} seconds, because writes pause that long after a failure")),
            _ => number,
        };
    }

    private static long Integer(string name, string value, PgPool pool)
    {
        var number = name is "target_size_bytes" or "compression_max_blob_size" or "compression_min_blob_size" or "csum_max_block"
            or "csum_min_block"
            ? OsdArguments.Size(value, binary: true)
            : ParseInteger(value);
        return name switch
        {
            "pg_num_min" when number > pool.PgCountTarget => throw Invalid($"specified pg_num_min {number} > pg_num {pool.PgCountTarget}"),
            "pg_num_max" when number != 0 && number < pool.PgCountTarget =>
                throw Invalid($"specified pg_num_max {number} < pg_num {pool.PgCountTarget}"),
            "read_ratio" when pool.Type == PoolType.Erasure =>
                throw new CommandException(Errno.AccessDenied, "read_ratio can only be set for replicated pools"),
            "read_ratio" when number is < 0 or > 100 =>
                throw new CommandException(Errno.OutOfRange, "read_ratio must be between 0 and 100"),
            "recovery_priority" when number is < -10 or > 10 => throw Invalid("pool recovery_priority must be between -10 and 10"),
            "pg_num_min" or "target_size_bytes" or "dedup_cdc_chunk_size" when number < 0 => throw Invalid($"{name} cannot be negative"),
            _ => number,
        };
    }

    private static CommandException Invalid(string message) => new(Errno.Invalid, message);
}
