using System.Security.Cryptography;
using System.Text;
using MgrPlatform.Interop.Tests.Clusters;
using MgrPlatform.TestKit.Ceph;

namespace MgrPlatform.Interop.Tests.Tool;

/// <summary>Compares <c>mgrp ceph</c> with Ceph's CLI of the cluster's release: arguments, output, status and exit code.</summary>
/// <param name="options">Lines for our ceph.conf, in front of the cluster's.</param>
public abstract class ToolTests(ClusterFixture fixture, string options)
{
    /// <summary>The cluster may change between two questions; it must hold still for one pair of them.</summary>
    private const int Attempts = 5;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData("osd dump")]
    [InlineData("osd dump -f json", Traits = ["matrix", "full"])]
    [InlineData("osd dump -f json-pretty", Traits = ["matrix", "full"])]
    [InlineData("osd tree", Traits = ["matrix", "full"])]
    [InlineData("osd tree -f json")]
    [InlineData("osd tree -f json-pretty")]
    [InlineData("fs dump", Traits = ["matrix", "full"])]
    [InlineData("fs dump -f json", Traits = ["matrix", "full"])]
    [InlineData("mgr dump", Traits = ["matrix", "full"])]
    [InlineData("mgr dump -f json-pretty", Traits = ["matrix", "full"])]
    [InlineData("mon dump", Traits = ["matrix", "full"])]
    [InlineData("mon dump -f json", Traits = ["matrix", "full"])]
    [InlineData("osd pool ls detail", Traits = ["matrix", "full"])]
    [InlineData("fsid", Traits = ["matrix", "full"])]
    [InlineData("versions", Traits = ["matrix", "full"])]
    [InlineData("config dump", Traits = ["matrix", "full"])]
    [InlineData("config-key ls", Traits = ["matrix", "full"])]
    [InlineData("auth ls", Traits = ["matrix", "full"])]
    [InlineData("tell osd.0 version", Traits = ["matrix", "full"])]
    [InlineData("tell mon.a version")]
    [InlineData("tell mgr version")]
    [InlineData("tell mds.m version")]
    [InlineData("tell osd.* version")]
    [InlineData("osd df plain")]
    [InlineData("fs status")]
    [InlineData("fs status -f json", Traits = ["matrix", "full"])]
    [InlineData("tell osd.0 help")]
    public async Task Output_matches_the_ceph_CLI_byte_for_byte(string words)
    {
        var (cluster, mgrp) = await ConnectAsync();
        CephRun ours, theirs;
        var attempt = 0;
        do
        {
            ours = await mgrp.RunAsync(words);
            theirs = await cluster.CephAsync(words, Token);
        }
        while (!IsSame(ours, theirs) && ++attempt < Attempts);

        Assert.Equal(theirs.ExitCode, ours.ExitCode);
        if (words.EndsWith("help", StringComparison.Ordinal))
        {
            return; // mgrp uses its own layout.
        }

        Assert.Equal(Remarks(theirs), Remarks(ours));
        Assert.Equal(theirs.Text, ours.Text);
        Assert.Equal(theirs.Output, ours.Output);
    }

    [Theory]
    [InlineData("status", Traits = ["matrix", "full"])]
    [InlineData("-s")]
    [InlineData("status -f json-pretty", Traits = ["matrix", "full"])]
    [InlineData("health detail", Traits = ["matrix", "full"])]
    [InlineData("pg dump", Traits = ["matrix", "full"])]
    [InlineData("pg dump -f json", Traits = ["matrix", "full"])]
    [InlineData("pg stat")]
    [InlineData("df", Traits = ["matrix", "full"])]
    [InlineData("osd df", Traits = ["matrix", "full"])]
    [InlineData("pg 1.0 query")]
    [InlineData("ping mon.a")]
    [InlineData("log last 20", Traits = ["matrix", "full"])]
    public async Task Output_matches_the_ceph_CLI_except_for_volatile_values(string words)
    {
        var (cluster, mgrp) = await ConnectAsync();
        CephRun ours, theirs;
        var attempt = 0;
        do
        {
            ours = await mgrp.RunAsync(words);
            theirs = await cluster.CephAsync(words, Token);
        }
        while (!IsSame(ours, theirs) && Moving.Out(ours.Text) != Moving.Out(theirs.Text) && ++attempt < Attempts);

        Assert.Equal(theirs.ExitCode, ours.ExitCode);
        Assert.Equal(Remarks(theirs), Remarks(ours));
        Assert.Equal(Moving.Out(theirs.Text), Moving.Out(ours.Text));
    }

    [Theory]
    [InlineData(0, Traits = ["matrix", "full"])]
    [InlineData(1, Traits = ["matrix", "full"])]
    [InlineData(65536)]
    public async Task A_binary_value_round_trips(int size)
    {
        var (cluster, mgrp) = await ConnectAsync();
        var value = RandomNumberGenerator.GetBytes(size);
        var key = $"mgrp/test/{GetType().Name}/{size}";
        if (size == 0)
        {
            var empty = await mgrp.RunAsync(["config-key", "set", key, ""]);
            Assert.True(empty.ExitCode == 0, empty.Everything);
        }
        else
        {
            var set = await mgrp.RunAsync(["config-key", "set", key, "-i", "-"], value);
            Assert.Equal((0, "", $"set {key}\n"), (set.ExitCode, set.Text, set.Error));
        }

        Assert.Equal(value, (await mgrp.RunAsync(["config-key", "get", key])).Output);
        Assert.Equal(value, (await cluster.CephAsync(["config-key", "get", key], default, Token)).Output);
        Assert.Contains($"\"{key}\"", (await mgrp.RunAsync("config-key ls")).Text, StringComparison.Ordinal);

        var removed = await mgrp.RunAsync(["config-key", "rm", key]);
        Assert.Equal((0, "key deleted\n"), (removed.ExitCode, removed.Error));
        Assert.DoesNotContain($"\"{key}\"", (await cluster.CephAsync("config-key ls", Token)).Text, StringComparison.Ordinal);
        await AssertSameAsync(cluster, mgrp, $"config-key rm {key}");
        await AssertSameAsync(cluster, mgrp, $"config-key get {key}");
    }

    [Fact]
    public async Task Output_is_written_to_a_file()
    {
        var (cluster, mgrp) = await ConnectAsync();
        var file = Path.Combine(cluster.Folder, $"{GetType().Name}.out");

        var run = await mgrp.RunAsync(["mon", "dump", "-f", "json", "-o", file]);

        Assert.Equal((0, ""), (run.ExitCode, run.Text));
        var theirs = await cluster.CephAsync("mon dump -f json", Token);
        Assert.Equal(theirs.Text, "\n" + await File.ReadAllTextAsync(file, Token));
    }

    [Fact]
    [Trait("matrix", "full")]
    public async Task An_option_set_with_one_CLI_is_read_with_the_other()
    {
        var (cluster, mgrp) = await ConnectAsync();
        try
        {
            var set = await mgrp.RunAsync("config set osd.0 debug_ms 1/5");
            Assert.Equal((0, "", ""), (set.ExitCode, set.Text, set.Error));
            await AssertSameAsync(cluster, mgrp, "config get osd.0 debug_ms");
            await AssertSameAsync(cluster, mgrp, "config get osd.0");
            await AssertSameAsync(cluster, mgrp, "config dump");
            await AssertSameAsync(cluster, mgrp, "config set osd.0 no_such_option 1");
            await AssertSameAsync(cluster, mgrp, "config get osd.0 no_such_option");
        }
        finally
        {
            await mgrp.RunAsync("config rm osd.0 debug_ms");
        }
    }

    [Fact]
    public async Task A_line_that_is_logged_is_in_the_log()
    {
        var (cluster, mgrp) = await ConnectAsync();
        var line = $"mgrp was here {Guid.NewGuid()}";

        var run = await mgrp.RunAsync(["log", .. line.Split(' ')]);

        Assert.Equal((0, "", ""), (run.ExitCode, run.Text, run.Error));
        await TestKit.Eventually.SeeAsync(
            () => cluster.AskAsync("log last 200 info cluster", Token), log => log.Contains(line, StringComparison.Ordinal), line, Token);
    }

    [Theory]
    [InlineData("frobnicate")]
    [InlineData("osd tre")]
    [InlineData("osd frobnicate x", Traits = ["matrix", "full"])]
    [InlineData("osd pool get")]
    [InlineData("osd pool create", Traits = ["matrix", "full"])]
    [InlineData("osd pool get fsmeta", Traits = ["matrix", "full"])]
    [InlineData("osd pool get fsmeta frobnicate")]
    [InlineData("osd reweight 0 x")]
    [InlineData("osd df plain too many words")]
    [InlineData("osd pool ls --frobnicate", Traits = ["matrix", "full"])]
    [InlineData("mon dump -f json x", Traits = ["matrix", "full"])]
    public async Task An_invalid_command_gets_the_same_error_lines_as_in_the_ceph_CLI(string words)
    {
        var (cluster, mgrp) = await ConnectAsync();

        var ours = await mgrp.RunAsync(words);
        var theirs = await cluster.CephAsync(words, Token);

        Assert.Equal((theirs.ExitCode, theirs.Text), (ours.ExitCode, ours.Text));
        var expected = theirs.Error.TrimEnd();
        Assert.StartsWith(expected, ours.Error, StringComparison.Ordinal);
        Assert.Matches(@"^(; did you mean '[a-z -]+'\?)?\n$", ours.Error[expected.Length..]); // Ceph's CLI has no such hint.
    }

    [Theory]
    [InlineData("osd pool get nosuchpool size")]
    [InlineData("config-key get nosuchkey", Traits = ["matrix", "full"])]
    [InlineData("osd lost 0", Traits = ["matrix", "full"])]
    [InlineData("fs rm nosuchfs", Traits = ["matrix", "full"])]
    [InlineData("osd down 99", Traits = ["matrix", "full"])]
    [InlineData("pg 99.0 query")]
    [InlineData("tell osd.99 version")]
    [InlineData("tell mon.nosuch version", Traits = ["matrix", "full"])]
    [InlineData("tell osd.x version", Traits = ["matrix", "full"])]
    [InlineData("tell foo version")]
    [InlineData("tell osd.0")]
    [InlineData("ping mon.nosuch")]
    [InlineData("ping osd.0", Traits = ["matrix", "full"])]
    public async Task A_refusal_has_the_same_exit_code_and_message_prefix_as_in_the_ceph_CLI(string words)
    {
        var (cluster, mgrp) = await ConnectAsync();

        var ours = await mgrp.RunAsync(words);
        var theirs = await cluster.CephAsync(words, Token);

        Assert.Equal((theirs.ExitCode, theirs.Text), (ours.ExitCode, ours.Text));
        if (Remarks(theirs).StartsWith("Error E", StringComparison.Ordinal))
        {
            Assert.StartsWith(Remarks(theirs).TrimEnd(), ours.Error, StringComparison.Ordinal);
        }

        Assert.Equal(1, ours.Error.Count(static character => character == '\n'));
    }

    [Fact]
    public async Task Watch_mode_follows_the_cluster_log()
    {
        var (cluster, mgrp) = await ConnectAsync();
        using var process = System.Diagnostics.Process.Start(Redirected(mgrp.StartInfo(["-w"])))!;
        try
        {
            var text = $"watched {Guid.NewGuid()}";
            await TestKit.Eventually.SeeAsync(
                process.StandardOutput.ReadLineAsync, static line => line!.Contains("pgs:", StringComparison.Ordinal), "status", Token);
            using var limit = CancellationTokenSource.CreateLinkedTokenSource(Token);
            limit.CancelAfter(TestKit.Eventually.Limit);
            var found = FindAsync(process.StandardOutput, text, limit.Token);
            await TestKit.Eventually.SeeAsync(
                async () =>
                {
                    await cluster.AskAsync($"log {text}", Token); // Until we have subscribed nobody tells us.
                    await Task.WhenAny(found, Task.Delay(TimeSpan.FromSeconds(1), Token));
                    return found.IsCompleted;
                },
                static isFound => isFound,
                text,
                Token);
            Assert.Matches($@"^\d{{4}}-\d\d-\d\dT\d\d:\d\d:\d\d\.\d{{6}}\+0000 client\.admin \[INF\] {text}$", await found);
        }
        finally
        {
            process.Kill();
        }
    }

    private protected async Task<(RealCluster Cluster, Mgrp Mgrp)> ConnectAsync()
    {
        var cluster = await fixture.GetAsync();
        return (cluster, new Mgrp(await cluster.WriteConfAsync($"{GetType().Name}.conf", options, Token)));
    }

    private static async Task<string> FindAsync(StreamReader lines, string text, CancellationToken cancellationToken)
    {
        while (await lines.ReadLineAsync(cancellationToken) is { } line)
        {
            if (line.EndsWith(text, StringComparison.Ordinal))
            {
                return line;
            }
        }

        throw new EndOfStreamException("mgrp ended");
    }

    private static System.Diagnostics.ProcessStartInfo Redirected(System.Diagnostics.ProcessStartInfo info)
    {
        info.RedirectStandardOutput = true;
        return info;
    }

    private static async Task AssertSameAsync(RealCluster cluster, Mgrp mgrp, string words)
    {
        var ours = await mgrp.RunAsync(words);
        var theirs = await cluster.CephAsync(words, Token);
        Assert.Equal((theirs.ExitCode, theirs.Text, Remarks(theirs)), (ours.ExitCode, ours.Text, Remarks(ours)));
    }

    private static bool IsSame(CephRun ours, CephRun theirs) =>
        ours.Output.AsSpan().SequenceEqual(theirs.Output) && Remarks(ours) == Remarks(theirs);

    /// <summary>Without what librados itself writes between the tool's lines: <c>2026-11-25T17:44:21.005+0000 7fab… -1 …</c>.</summary>
    private static string Remarks(CephRun run) => string.Concat(
        run.Error.Split('\n', StringSplitOptions.RemoveEmptyEntries).Where(static line => !LibraryLine(line))
            .Select(static line => line + "\n"));

    private static bool LibraryLine(string line) =>
        line.Length > 42 && line[4] == '-' && line[10] == 'T' && line.AsSpan(28, 14).Trim().ContainsAnyInRange('0', 'f');
}
