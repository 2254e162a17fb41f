using System.Globalization;
using System.Text;
using System.Text.Json;
using MgrPlatform.Commands;
using MgrPlatform.Monitor.Commands;
using MgrPlatform.Monitor.Services.Osd.Texts;
using MgrPlatform.Monitor.Services.Osd.Tiers;
using MgrPlatform.Wire.Maps.Osd;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Monitor.Services.Osd;

/// <summary>Shows the settings of a pool: <c>osd pool get</c>.</summary>
internal sealed class PoolGetCommand(OsdMapService service)
{
    // The variables that 'osd pool get POOL all' shows, in Ceph's order.
    private static readonly string[] Shown =
    [
        "size", "min_size", "pg_num", "pgp_num", "crush_rule", "hashpspool", "allow_ec_overwrites", "nodelete", "nopgchange",
        "nosizechange",
        "write_fadvise_dontneed", "noscrub", "nodeep-scrub", "use_gmt_hitset", "erasure_code_profile", "fast_read", "scrub_min_interval",
        "scrub_max_interval", "deep_scrub_interval", "recovery_priority", "recovery_op_priority", "scrub_priority", "compression_mode",
        "compression_algorithm", "compression_required_ratio", "compression_max_blob_size", "compression_min_blob_size", "csum_type",
        "csum_max_block", "csum_min_block", "fingerprint_algorithm", "pg_autoscale_mode", "pg_num_min", "target_size_bytes",
        "target_size_ratio", "dedup_tier", "dedup_chunk_algorithm", "dedup_cdc_chunk_size", "pg_autoscale_bias", "pg_num_max", "bulk",
        "eio", "read_ratio", "pct_update_delay", "allow_ec_optimizations", .. TierSettings.Names,
    ];

    public static IReadOnlyList<MonitorCommand> Of(OsdMapService service) =>
        new CommandHandlers().Read("osd pool get", new PoolGetCommand(service).Get).Commands;

    private CommandResult Get(CommandCall call)
    {
        var (name, variable) = (call.Arguments.String("pool"), call.Arguments.String("var"));
        var (id, pool) = service.Map.Pool(name);
        List<(string Name, object Value)> values = [];
        if (variable == "all")
        {
            foreach (var shown in Shown)
            {
                if (LaterPoolSettings.Since(shown) <= service.Map.Daemons.RequireOsdRelease
                    && Applies(pool, shown) && ValueOf(pool, shown) is { } value)
                {
                    values.Add((shown, value));
                }
            }
        }
        else
        {
            if (!Applies(pool, variable))
            {
                var kind = TierSettings.Names.Contains(variable) ? "tier" : "erasure";
                throw new CommandException(Errno.AccessDenied, $"pool '{name}' is not a {kind} pool: variable not applicable");
            }

            values.Add((variable, ValueOf(pool, variable) ?? throw new CommandException(
                Errno.NotFound, $"option '{variable}' is not set on pool '{name}'")));
        }

        return call.IsPlain ? CommandResult.Success(ToText(values)) : call.Json(json => Write(json, name, id, values));
    }

    private static bool Applies(PgPool pool, string variable) => TierSettings.Names.Contains(variable)
        ? pool.TierOf >= 0
        : pool.Type == PoolType.Erasure || variable is not ("erasure_code_profile" or "allow_ec_overwrites" or "allow_ec_optimizations");

    private object? ValueOf(PgPool pool, string variable)
    {
        if (PoolFlagSettings.Bits.TryGetValue(variable, out var bit))
        {
            return (pool.Flags & bit) != 0;
        }

        if (PoolOptionValues.Known.FirstOrDefault(option => option.Name == variable) is { Name: not null } known)
        {
            return pool.Options.Values.TryGetValue(known.Number, out var option)
                ? option.Kind switch
                {
                    PoolOptionKind.Text => option.Text,
                    PoolOptionKind.Integer => PoolOptionValues.Shown(variable, option.Integer),
                    _ => option.Real,
                }
                : null;
        }

        return variable switch
        {
            "size" => (long)pool.Size,
            "min_size" => (long)pool.MinSize,
            "pg_num" => (long)pool.PgCount,
            "pgp_num" => (long)pool.PgpCount,
            "crush_rule" =>
                service.Map.Client.Crush?.RuleNames.GetValueOrDefault(pool.CrushRule)
                    ?? pool.CrushRule.ToString(CultureInfo.InvariantCulture),
            "use_gmt_hitset" => pool.UseGmtHitSet ? 1L : 0L,
            "erasure_code_profile" => pool.ErasureCodeProfile,
            "fast_read" => pool.FastRead ? 1L : 0L,
            "pg_autoscale_mode" => pool.AutoscaleMode.ToName(),
            _ when TierSettings.Names.Contains(variable) => TierSettings.Get(pool, variable),
            _ => throw new CommandException(Errno.Invalid, $"unrecognized variable '{variable}'"),
        };
    }

    private static string ToText(List<(string Name, object Value)> values)
    {
        var text = new StringBuilder();
        foreach (var (name, value) in values)
        {
            var shown = value switch
            {
                bool flag => flag ? "true" : "false",
                double real => NumberFormat.Number(real),
                _ => Convert.ToString(value, CultureInfo.InvariantCulture),
            };
            text.Append(name).Append(": ").Append(shown).Append('\n');
        }

        return text.ToString();
    }

    private static void Write(Utf8JsonWriter json, string pool, long id, List<(string Name, object Value)> values)
    {
        json.WriteStartObject();
        json.WriteString("pool", pool);
        json.WriteNumber("pool_id", id);
        foreach (var (name, value) in values)
        {
            switch (value)
            {
                case bool flag:
                    json.WriteBoolean(name, flag);
                    break;
                case double real:
                    json.WriteNumber(name, real);
                    break;
                case long number when name == "use_gmt_hitset":
                    json.WriteBoolean(name, number != 0);
                    break;
                case long number:
                    json.WriteNumber(name, number);
                    break;
                default:
                    json.WriteString(name, Convert.ToString(value, CultureInfo.InvariantCulture));
                    break;
            }
        }

        json.WriteEndObject();
    }
}
