using MgrPlatform.TestKit;

namespace MgrPlatform.Cli.Tests.Ceph;

/// <summary>The whole program against a real admin socket.</summary>
public sealed class CephRoundTripTests : IAsyncDisposable
{
    private readonly SocketCluster _cluster = new();

    public ValueTask DisposeAsync() => _cluster.DisposeAsync();

    [Fact]
    public async Task Output_goes_to_stdout_unchanged_and_the_status_to_stderr()
    {
        var run = await _cluster.RunAsync("-s");

        Assert.Equal(new ToolRun(0, "all is well\n", "a remark\n"), run);
    }

    [Fact]
    public async Task Output_that_cannot_be_written_fails_with_a_one_line_error()
    {
        var mgrp = Path.Combine(AppContext.BaseDirectory, "mgrp.dll");

        var run = await ToolRun.RunAsync(_cluster.Folder, "bash", "-c", $"dotnet \"{mgrp}\" ceph -s > /dev/full");

        Assert.Equal(new ToolRun(1, "", "mgrp: ceph: No space left on device\n"), run);
    }

    [Fact]
    public async Task A_template_can_come_from_a_pipe()
    {
        var mgrp = Path.Combine(AppContext.BaseDirectory, "mgrp.dll");

        var run = await ToolRun.RunAsync(
            _cluster.Folder, "bash", "-c", $"dotnet \"{mgrp}\" ceph -s -f scriban=@<(echo '{{{{ health.status }}}}')");

        Assert.Equal("HEALTH_OK", run.Output.Trim());
    }

    [Fact]
    public async Task A_pipe_gets_the_output_unchanged_and_stderr_gets_no_control_characters()
    {
        var run = await _cluster.RunAsync("module", "info", "x");

        Assert.Equal(new ToolRun(0, "format= \e]0;title\a\n", "remark ?[2J\n"), run);
    }

    [Fact]
    public async Task A_terminal_gets_the_summary_of_a_module_without_control_characters()
    {
        var mgrp = Path.Combine(AppContext.BaseDirectory, "mgrp.dll");

        var run = await ToolRun.RunAsync(
            _cluster.Folder, "bash", "-c", $"script -qc 'dotnet \"{mgrp}\" ceph module info x' /dev/null < /dev/null");

        Assert.Contains("format=plain ?]0;title?", run.Output, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(22, "EINVAL")]
    [InlineData(11, "EAGAIN")]
    [InlineData(110, "ETIMEDOUT")]
    public async Task A_failure_exits_with_its_errno_value_and_prints_its_name(int code, string name)
    {
        var run = await _cluster.RunAsync("fail", $"{code}");

        Assert.Equal(new ToolRun(code, "", $"Error {name}: it failed as told\n"), run);
    }

    [Fact]
    public async Task Options_after_the_command_are_bound_to_its_arguments()
    {
        var run = await _cluster.RunAsync("osd", "pool", "create", "x", "--pg_num", "8", "-f", "json");

        Assert.Equal(0, run.ExitCode);
        Assert.Contains("\"pg_num\":8", Assert.Single(_cluster.Received), StringComparison.Ordinal);
        Assert.Contains("\"format\":\"json\"", Assert.Single(_cluster.Received), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_typing_mistake_gets_the_nearest_command_and_is_not_sent()
    {
        var run = await _cluster.RunAsync("fs", "statsu");

        Assert.Equal(22, run.ExitCode);
        Assert.StartsWith("Error EINVAL: ", run.Error, StringComparison.Ordinal);
        Assert.Contains("fs status", run.Error, StringComparison.Ordinal);
        Assert.Empty(_cluster.Received);
    }

    [Fact]
    public async Task Yaml_and_templates_are_rendered_from_the_JSON_reply()
    {
        var yaml = await _cluster.RunAsync("status", "-f", "yaml");
        var template = await _cluster.RunAsync("-f", "scriban={{ for p in pools }}{{ p.name }} {{ end }}", "status");

        Assert.Equal("health:\n  status: HEALTH_OK\npools:\n- name: a\n- name: b\n", yaml.Output);
        Assert.Equal("a b ", template.Output);
    }

    [Fact]
    public async Task A_reply_that_is_not_JSON_is_printed_unchanged_with_a_note()
    {
        var run = await _cluster.RunAsync("fs", "status", "-f", "yaml");

        Assert.Equal("fs status\n", run.Output);
        Assert.Contains("did not return JSON", run.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_input_file_is_sent_and_the_output_is_written_to_a_file()
    {
        var folder = _cluster.Folder;
        await File.WriteAllTextAsync(Path.Combine(folder, "in"), "bytes", TestContext.Current.CancellationToken);

        var run = await _cluster.RunAsync("-i", "in", "-o", "out", "config-key", "set", "k");

        Assert.Equal(new ToolRun(0, "", ""), run);
        Assert.Equal("bytes stored", await File.ReadAllTextAsync(Path.Combine(folder, "out"), TestContext.Current.CancellationToken));
    }

    [Fact]
    public async Task A_directory_is_refused_as_the_input_file()
    {
        var run = await _cluster.RunAsync("-i", ".", "config-key", "set", "k");

        Assert.Equal(new ToolRun(1, "", "mgrp: ceph: cannot read the input file: '.' is a directory\n"), run);
    }

    [Fact]
    public async Task A_module_directory_as_the_input_file_gets_the_advice_to_pack_it()
    {
        var run = await _cluster.RunAsync("-i", RepositoryFolder.File("plugins/webhook"), "config-key", "set", "k");

        Assert.EndsWith("is a directory; make a package of it with 'mgrp module pack'\n", run.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_polling_command_gets_the_width_and_runs_once_with_period_zero()
    {
        var run = await _cluster.RunAsync("iostat", "-p", "0");

        Assert.Equal("iostat\n", run.Output);
        Assert.Contains("\"print_header\":true", Assert.Single(_cluster.Received), StringComparison.Ordinal);
        Assert.Contains("\"width\":80", Assert.Single(_cluster.Received), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Help_lists_the_commands_with_the_given_prefix()
    {
        var run = await _cluster.RunAsync("fs", "-h");

        Assert.Contains("fs status", run.Output, StringComparison.Ordinal);
        Assert.DoesNotContain("osd pool create", run.Output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Completion_offers_the_commands_of_the_cluster()
    {
        // A cluster that does not answer within a second completes nothing, so that nobody waits at the prompt.
        await Eventually.SeeAsync(
            () => ToolRun.RunMgrpAsync(_cluster.Folder, "__complete", "--", "ceph", "osd", ""),
            static run => run == new ToolRun(0, "pool\n", ""),
            "the word is completed",
            TestContext.Current.CancellationToken);
    }
}
