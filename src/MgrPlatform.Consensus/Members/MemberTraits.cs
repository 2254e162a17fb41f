using System.Collections.ObjectModel;

namespace MgrPlatform.Consensus.Members;

/// <summary>
/// The features, release and metadata that a member reports in an election. For a quorum, the features that all members support and
/// their oldest release.
/// </summary>
/// <param name="Features">The connection feature bits.</param>
/// <param name="MonFeatures">The monitor feature bits.</param>
/// <param name="Release">The Ceph release number.</param>
public sealed record MemberTraits(ulong Features, ulong MonFeatures, byte Release, IReadOnlyDictionary<string, string> Metadata)
{
    public static readonly MemberTraits None = new(0, 0, 0, ReadOnlyDictionary<string, string>.Empty);
}
