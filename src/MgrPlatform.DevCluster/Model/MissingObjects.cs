using MgrPlatform.Wire.Maps.Pg;

namespace MgrPlatform.DevCluster.Model;

/// <summary>Objects of a PG that the same copies lack, and that log-based recovery can restore.</summary>
internal sealed record MissingObjects(long Objects, long Bytes, PgShard[] Lacking)
{
    public bool IsMissingFrom(PgCopy copy) => Lacking.Contains(copy.Id);

    /// <summary>Divides them into the given number of objects and the rest.</summary>
    public (MissingObjects Taken, MissingObjects Left) Take(long objects)
    {
        var bytes = objects == Objects ? Bytes : (long)((double)Bytes * objects / Objects);
        return (this with { Objects = objects, Bytes = bytes }, this with { Objects = Objects - objects, Bytes = Bytes - bytes });
    }
}
