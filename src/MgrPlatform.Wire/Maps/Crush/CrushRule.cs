using MgrPlatform.Wire.Encoding;
using MgrPlatform.Wire.Maps.Osd;

namespace MgrPlatform.Wire.Maps.Crush;

/// <summary>A CRUSH rule.</summary>
/// <param name="Ruleset">Obsolete since Luminous, and equal to the rule's ID.</param>
/// <param name="Type">1 replicated, 3 erasure coded; 4 and 5 the same with multi-step retry.</param>
public sealed record CrushRule(byte Ruleset, byte Type, byte MinSize, byte MaxSize, IReadOnlyList<CrushStep> Steps) : IWireType<CrushRule>
{
    public const byte MsrFirst = 4;
    public const byte MsrIndependent = 5;

    public static int MinimumSize => 8;

    public bool IsMsr => Type is MsrFirst or MsrIndependent;

    /// <summary>The type of the pools that can use this rule.</summary>
    public PoolType PoolType => Type switch { MsrFirst => PoolType.Replicated, MsrIndependent => PoolType.Erasure, _ => (PoolType)Type };

    public static CrushRule Decode(ref WireReader reader)
    {
        // The number of steps precedes the header, and the steps follow it.
        var steps = new CrushStep[reader.ReadCount(CrushStep.MinimumSize)];
        var ruleset = reader.ReadByte();
        var type = reader.ReadByte();
        var minSize = reader.ReadByte();
        var maxSize = reader.ReadByte();
        for (var i = 0; i < steps.Length; i++)
        {
            steps[i] = reader.Read<CrushStep>();
        }

        return new CrushRule(ruleset, type, minSize, maxSize, steps);
    }

    public void Encode(WireWriter writer)
    {
        writer.WriteUInt32((uint)Steps.Count);
        writer.WriteByte(Ruleset);
        writer.WriteByte(Type);
        writer.WriteByte(MinSize);
        writer.WriteByte(MaxSize);
        foreach (var step in Steps)
        {
            writer.Write(step);
        }
    }
}
