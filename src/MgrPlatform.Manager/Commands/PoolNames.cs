using MgrPlatform.Commands;
using MgrPlatform.Wire.Maps.Osd;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Manager.Commands;

/// <summary>Pools by name.</summary>
internal static class PoolNames
{
    /// <summary>Adds the PGs of the pools that a command names, or returns the error.</summary>
    public static BuiltInReply? AddPools(CommandCall call, BuiltInContext context, ICollection<PgId> candidates)
    {
        var names = call.Arguments.Strings("who");
        if (names.Length == 0)
        {
            return BuiltInReply.Refuse(Errno.Invalid, "must specify one or more pool names");
        }

        foreach (var name in names)
        {
            if (Find(context.Map.OsdMap, name) is not { } pool)
            {
                return BuiltInReply.Refuse(Errno.NotFound, $"unrecognized pool '{name}'");
            }

            for (var seed = 0; seed < (context.Map.PoolOf(pool)?.Pgs.Count ?? 0); seed++)
            {
                candidates.Add(new PgId(pool, (uint)seed));
            }
        }

        return null;
    }

    public static long? Find(OsdMap map, string name)
    {
        foreach (var (id, known) in map.Client.PoolNames)
        {
            if (known == name)
            {
                return id;
            }
        }

        return null;
    }
}
