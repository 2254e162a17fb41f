using MgrPlatform.TestKit;

namespace MgrPlatform.Cli.Tests.Ceph;

/// <summary>The whole program as an operator runs it.</summary>
public sealed class CephCommandTests
{
    private readonly string _folder = Directory.CreateTempSubdirectory("mgrp-").FullName;

    [Fact]
    public async Task Without_a_cluster_the_error_explains_how_to_start_one()
    {
        var run = await RunAsync("ceph", "fs", "status");

        Assert.Equal("mgrp: no cluster is running in .mgrp (.mgrp/mgr.x.asok not found); start one with 'mgrp dev'\n", run.Error);
        Assert.Equal((1, ""), (run.ExitCode, run.Output));
    }

    [Fact]
    public async Task A_socket_without_a_listener_is_reported_as_stale()
    {
        Directory.CreateDirectory(Path.Combine(_folder, ".mgrp"));
        await File.WriteAllTextAsync(Path.Combine(_folder, ".mgrp", "mgr.x.asok"), "", TestContext.Current.CancellationToken);

        var run = await RunAsync("ceph", "-s");

        Assert.Equal(
            "mgrp: the cluster in .mgrp is no longer running (.mgrp/mgr.x.asok is stale); start one with 'mgrp dev'\n", run.Error);
    }

    [Fact]
    public async Task The_cluster_directory_is_searched_for_in_parent_directories()
    {
        Directory.CreateDirectory(Path.Combine(_folder, ".mgrp"));
        var below = Directory.CreateDirectory(Path.Combine(_folder, "a", "b")).FullName;

        var run = await ToolRun.RunMgrpAsync(below, "ceph", "-s");

        Assert.Contains($"no cluster is running in {_folder}/.mgrp ", run.Error, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("mgrp: unknown command 'fly'; see 'mgrp module --help'\n", "module", "fly")]
    [InlineData("mgrp: Option '--lang' is required; see 'mgrp module new --help'\n", "module", "new", "x")]
    [InlineData(
        "mgrp: Argument 'js' not recognized. Must be one of: 'python', 'javascript', 'typescript', 'dotnet', 'csharp'; "
            + "see 'mgrp module new --help'\n",
        "module", "new", "x", "--lang", "js")]
    [InlineData("mgrp: ceph: no command given; try 'mgrp ceph status', or see 'mgrp ceph --help'\n", "ceph")]
    [InlineData(
        "mgrp: ceph: unknown format 'toml'; use json, json-pretty, yaml, plain or scriban='{{ key }}'\n",
        "ceph", "-s", "-f", "toml")]
    public async Task A_usage_error_prints_one_line_of_advice_and_exits_with_2(string line, params string[] arguments)
    {
        var run = await RunAsync(arguments);

        Assert.Equal(line, run.Error);
        Assert.Equal((2, ""), (run.ExitCode, run.Output));
    }

    /// <summary>Nothing exists at these paths, so any attempt to reach the cluster would give another error.</summary>
    [Theory]
    [InlineData("ceph", "-c", "no/ceph.conf", "-s", "-f", "template={{fsid}}")]
    [InlineData("ceph", "--dir", "no/cluster", "--format=template=@no/file", "-s")]
    [InlineData("run", "-c", "no/ceph.conf", "--act", "checkup", "-f", "template={{fsid}}")]
    [InlineData("checkup", "--from", "no/snapshot", "-ftemplate={{fsid}}")]
    public async Task A_Handlebars_template_is_refused_with_the_Scriban_form_before_connecting(params string[] arguments)
    {
        var run = await RunAsync(arguments);

        Assert.Matches(@"^mgrp: -f template= \(Handlebars\) is not supported; .* -f 'scriban=\{\{ fsid }}'.*\n$", run.Error);
        Assert.Equal((2, ""), (run.ExitCode, run.Output));
    }

    [Theory]
    [InlineData("ceph", "-c", "no/ceph.conf", "osd", "set", "noout", "-f", "scriban={{#each a}}{{/each}}")]
    [InlineData("run", "-c", "no/ceph.conf", "--act", "checkup", "-f", "scriban={{ for p in pools }}")]
    public async Task A_syntax_error_in_a_template_is_reported_before_connecting(params string[] arguments)
    {
        var run = await RunAsync(arguments);

        Assert.Contains("template error: line(1,", run.Error, StringComparison.Ordinal);
        Assert.Equal((2, ""), (run.ExitCode, run.Output));
    }

    [Theory]
    [InlineData("no/ceph.conf", "mgr", "run", "--id", "y", "-c", "no/ceph.conf")]
    [InlineData("create one with 'mgrp mon mkfs'", "mon", "run", "--id", "a", "--data", "none")]
    public async Task A_daemon_with_a_missing_prerequisite_prints_one_line_and_exits_with_1(string told, params string[] arguments)
    {
        var run = await RunAsync(arguments);

        Assert.Equal((1, ""), (run.ExitCode, run.Output));
        Assert.Contains(told, Assert.Single(run.Error.TrimEnd('\n').Split('\n')), StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_invalid_value_in_ceph_conf_is_reported_with_its_line()
    {
        const string Conf = "[global]\nmon_host = ,\nclient_mount_timeout = soon\n";
        await File.WriteAllTextAsync(Path.Combine(_folder, "ceph.conf"), Conf, TestContext.Current.CancellationToken);

        var run = await RunAsync("ceph", "-c", "ceph.conf", "-s");

        Assert.StartsWith("mgrp: ceph: ceph.conf, line 3: ignoring client_mount_timeout = 'soon'", run.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_version_is_one_line()
    {
        var line = (await RunAsync("--version")).Output;

        // A build from a source archive has no commit.
        var commit = Path.Exists(RepositoryFolder.File(".git")) ? @" \([0-9a-f]{12}\)" : "";

        // The packages of an untagged commit are a prerelease.
        var prerelease = Environment.GetEnvironmentVariable("MGRP_PACKAGES") is null ? "" : @"(-dev\.\d+)?";
        Assert.Matches($@"^mgrp {Product.Version}{prerelease}{commit}\n\z", line);
        Assert.Equal(line, (await RunAsync("ceph", "--version")).Output);
    }

    [Fact]
    public async Task Help_ends_with_examples()
    {
        Assert.Contains("mgrp module new hello --lang python", (await RunAsync("--help")).Output, StringComparison.Ordinal);
        Assert.Contains("mgrp ceph fs status", (await RunAsync("ceph", "--help")).Output, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("mgrp [command]")]
    [InlineData("mgrp [command]", "help")]
    [InlineData("mgrp module new <name>", "help", "module", "new")]
    public async Task Help_needs_no_option_and_names_the_program_mgrp(string usage, params string[] arguments)
    {
        var run = await RunAsync(arguments);

        Assert.Equal((0, ""), (run.ExitCode, run.Error));
        Assert.Contains($"Usage:\n  {usage}", run.Output, StringComparison.Ordinal);
    }

    [Fact]
    public void The_usage_line_does_not_depend_on_the_name_of_the_executable()
    {
        using var output = new StringWriter();

        Subcommands.CreateRoot().Parse(["dev", "--help"]).Invoke(new() { Output = output });

        Assert.Contains("Usage:\n  mgrp dev [options]", output.ToString(), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("--id <", "mgr", "run")]
    [InlineData("--keyring <", "mon", "mkfs")]
    [InlineData("--mon-host <", "mon", "run")]
    [InlineData("--lang <", "module", "new")]
    [InlineData("Examples:\n  mgrp module dev", "module", "dev")]
    public async Task Help_works_without_the_required_arguments_of_the_subcommand(string part, params string[] subcommand)
    {
        var run = await RunAsync([.. subcommand, "--help"]);

        Assert.Equal((0, ""), (run.ExitCode, run.Error));
        Assert.Contains(part, run.Output, StringComparison.Ordinal);
    }

    private Task<ToolRun> RunAsync(params string[] arguments) => ToolRun.RunMgrpAsync(_folder, arguments);
}
