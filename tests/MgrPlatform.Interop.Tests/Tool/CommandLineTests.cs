using System.Diagnostics;
using System.Globalization;
using System.Text.RegularExpressions;
using MgrPlatform.Interop.Tests.Clusters;
using MgrPlatform.TestKit;
using MgrPlatform.TestKit.Ceph;

namespace MgrPlatform.Interop.Tests.Tool;

/// <summary>Each line of <c>command-lines.txt</c> has the same exit code and output with Ceph's CLI and with mgrp.</summary>
public abstract partial class CommandLineTests(ClusterFixture fixture)
{
    /// <summary>The cluster may change between the two runs of a line.</summary>
    private const int Attempts = 3;

    public static IEnumerable<TheoryDataRow<int, string>> Lines =>
        from text in File.ReadLines(RepositoryFolder.File("tests/assets/commands/command-lines.txt"))
        where text is not ("" or ['#', ..])
        let cells = text.Split(' ', 3)
        let row = new TheoryDataRow<int, string>(int.Parse(cells[0], CultureInfo.InvariantCulture), cells[2])
        select cells[1] == "*" ? row : row.WithTrait("matrix", "full");

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory]
    [MemberData(nameof(Lines))]
    public async Task A_command_line_has_the_same_result_with_mgrp_and_the_ceph_CLI(int exitCode, string line)
    {
        Assert.SkipWhen(line.Contains("--setuser", StringComparison.Ordinal) && !Environment.IsPrivilegedProcess, "chown needs root");
        var cluster = await fixture.GetAsync();
        var conf = await File.ReadAllTextAsync(cluster.Conf, Token);
        var keyring = await File.ReadAllTextAsync(cluster.Keyring, Token);
        var shared = $"MON='{MonHost().Match(conf).Groups[1]}' KEY='{AdminKey().Match(keyring).Groups[1]}' FSID={cluster.Fsid}";
        var cephsScript = Script(shared, cluster.PathInside(""), "ceph.conf", line);
        var mgrpsScript = $"ceph() {{ '{ShellScript.Mgrp}' ceph \"$@\"; }}\n{Script(shared, $"{cluster.Folder}/", "host.conf", line)}";
        CephRun cephs, mgrps;
        var attempt = 0;
        do
        {
            cephs = await CephRun.RunAsync(cluster.Inside("bash", ["-c", cephsScript]), default, Token);
            mgrps = await CephRun.RunAsync(new ProcessStartInfo("bash", ["-c", mgrpsScript]), default, Token);
        }
        while ((cephs.Text != mgrps.Text || cephs.ExitCode != mgrps.ExitCode) && ++attempt < Attempts);

        Assert.True(cephs.ExitCode == exitCode, cephs.Everything);
        Assert.True(mgrps.ExitCode == exitCode, mgrps.Everything);
        Assert.Equal(cephs.Text, mgrps.Text);
        if (exitCode is 0 or 2) // The other errors come from the client, and mgrp words them differently.
        {
            Assert.Equal(LibraryLog().Replace(cephs.Error, ""), mgrps.Error);
        }
    }

    private static string Script(string shared, string folder, string conf, string line) => $"""
        set -o pipefail
        {shared} CONF={folder}{conf} KEYRING={folder}keyring SOCKET={folder}mon.a.asok
        DIR=$(mktemp -d {folder}lines.XXXXXX)
        EMPTY=$DIR/ceph.conf KEYFILE=$DIR/key
        : > $EMPTY
        printf %s $KEY > $KEYFILE
        export CEPH_CONF=$EMPTY
        {line}
        """;

    [GeneratedRegex("^mon_host = (.*)$", RegexOptions.Multiline)]
    private static partial Regex MonHost();

    [GeneratedRegex(@"\[client\.admin\]\s+key = (\S+)")]
    private static partial Regex AdminKey();

    /// <summary>What librados itself logs: <c>2026-11-25T17:44:21.005+0000 7fab… -1 …</c>.</summary>
    [GeneratedRegex(@"^\d{4}-\d\d-\d\dT\S+ [0-9a-f]+ +-?\d+ .*\n\n?", RegexOptions.Multiline)]
    private static partial Regex LibraryLog();
}

[Collection(PacificCollection.Name)]
[Trait("matrix", "full")]
public sealed class PacificCommandLineTests(PacificFixture fixture) : CommandLineTests(fixture);

[Collection(TentacleCollection.Name)]
[Trait("matrix", "full")]
public sealed class TentacleCommandLineTests(TentacleFixture fixture) : CommandLineTests(fixture);
