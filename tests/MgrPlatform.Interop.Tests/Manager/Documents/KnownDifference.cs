using System.IO.Enumeration;
using MgrPlatform.TestKit.Ceph;

namespace MgrPlatform.Interop.Tests.Manager.Documents;

/// <summary>A row of <c>tests/assets/documents/differences.tsv</c>: where mgrp's documents may differ from ceph-mgr's.</summary>
/// <param name="Document">A name, or several with <c>*</c>.</param>
/// <param name="Place">Within it, the same.</param>
/// <param name="Releases">Where it is so always; empty when it only moves, so that two readings may be the same.</param>
internal sealed record KnownDifference(string Document, string Place, IReadOnlyList<CephRelease> Releases)
{
    public static IReadOnlyList<KnownDifference> ReadAll() =>
    [
        .. File.ReadLines(Path.Combine(AppContext.BaseDirectory, "documents", "differences.tsv"))
            .Where(static line => !line.StartsWith('#'))
            .Select(static line => line.Split('\t'))
            .Select(static cells => new KnownDifference(cells[0], cells[1], ReleasesOf(cells[2]))),
    ];

    public bool Covers(string document, string place) =>
        FileSystemName.MatchesSimpleExpression(Document, document, ignoreCase: false)
        && FileSystemName.MatchesSimpleExpression(Place, place, ignoreCase: false);

    private static CephRelease[] ReleasesOf(string cell) => cell switch
    {
        "varies" => [],
        "all" => Enum.GetValues<CephRelease>(),
        _ => [.. cell.Split(' ').Select(static release => Enum.Parse<CephRelease>(release))],
    };
}
