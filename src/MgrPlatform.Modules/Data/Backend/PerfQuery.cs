using System.Collections.Immutable;

namespace MgrPlatform.Modules.Data.Backend;

/// <summary>What OSDs or metadata servers are to count, for each distinct key. The numbers are Ceph's.</summary>
/// <param name="Service"><c>osd</c> or <c>mds</c>.</param>
/// <param name="Keys">The field to match, and the regular expression whose groups make a row's key.</param>
/// <param name="Limit">Each daemon reports only a sample of its rows, chosen by this counter.</param>
public sealed record PerfQuery(
    string Service,
    ImmutableArray<(byte Type, string Pattern)> Keys,
    ImmutableArray<byte> Counters,
    (byte OrderBy, ulong MaxCount)? Limit);
