using MgrPlatform.Configuration.CommandLines;

namespace MgrPlatform.Configuration.Tests;

public sealed class CephCommandLineTests
{
    // The expected options and words are those of librados 16.2.15 (rados_conf_parse_argv_remainder).
    [Theory]
    [InlineData("health --debug-ms 0", "debug_ms=0", "health")]
    [InlineData("--log-to-stderr health", "log_to_stderr=true", "health")]
    [InlineData("--log-to-stderr false health", "log_to_stderr=false", "health")]
    [InlineData("health --log-to-stderr=false", "log_to_stderr=false", "health")]
    [InlineData("--no-log-to-stderr health", "log_to_stderr=false", "health")]
    [InlineData("health -m=foo", "mon_host=foo", "health")]
    [InlineData("config-key get --key x", "key=x", "config-key get")]
    [InlineData("health -- --log-file x", "", "health --log-file x")]
    [InlineData("health --default-nosuch 1", "", "health --default-nosuch 1")]
    [InlineData("x --debug_mon=5/5 --debug-nosuch 1", "debug_mon=5/5", "x --debug-nosuch 1")]
    public void Options_and_command_arguments_are_separated_as_in_Ceph(string line, string options, string words)
    {
        var parsed = CephCommandLine.ParseWithCommand(line.Split(' '), CommandLineFlag.Common);

        Assert.Equal((options, words), (Text(parsed.Values(ArgumentKind.Option)), string.Join(' ', parsed.Words)));
    }

    [Fact]
    public void Options_after_injectargs_are_command_arguments()
    {
        var parsed = CephCommandLine.ParseWithCommand("--debug-ms 1 tell osd.0 injectargs --debug-ms 5".Split(' '), []);

        Assert.Equal("debug_ms=1", Text(parsed.Values(ArgumentKind.Option)));
        Assert.Equal(["tell", "osd.0", "injectargs", "--debug-ms", "5"], parsed.Words);
    }

    [Fact]
    public void A_line_without_a_command_accepts_unknown_options_and_defaults()
    {
        const string Line = "--later -1 --switch --no-other --default-log-to-file=0 --default-no-log-to-stderr";

        var parsed = CephCommandLine.Parse(Line.Split(' '), []);

        Assert.Equal("later=-1 switch=true other=false", Text(parsed.Values(ArgumentKind.Option)));
        Assert.Equal("log_to_file=false log_to_stderr=false", Text(parsed.Values(ArgumentKind.Default)));
    }

    [Fact]
    public void The_environment_variable_is_split_at_any_white_space() =>
        Assert.Equal("mon_host=h keyring=/k", Text(CephCommandLine.OptionsOfVariable(" -m\th \r\n-k /k\r\n")));

    [Fact]
    public void Injected_options_may_leave_out_their_dashes()
    {
        var parsed = CephCommandLine.ParseInjected(["-- debug_ms=1", "mon_osd_reporter_subtree_level host"], areDashesOptional: true);

        Assert.Equal("debug_ms=1 mon_osd_reporter_subtree_level=host", Text(parsed.Values(ArgumentKind.Option)));
    }

    [Fact]
    public void Every_argument_of_a_random_command_line_is_consumed_exactly_once()
    {
        string[] pieces =
            ["-", "=", "-m", "-c", "--no-", "--default-", "--", "log-to-stderr", "--key", "--fsid", "--debug-ms", "1", "x", " ", "\t", ""];
        var random = new Random(42);
        for (var round = 0; round < 2000; round++)
        {
            var args = Enumerable.Range(0, random.Next(6)).Select(_ => string.Concat(random.GetItems(pieces, random.Next(1, 4))))
                .Where(static word => word != "--").ToArray();

            var parsed = CephCommandLine.ParseWithCommand(args, CommandLineFlag.Common);

            var rebuilt = parsed.Words.ToList();
            foreach (var argument in parsed.Arguments.Reverse())
            {
                rebuilt.InsertRange(argument.Position, argument.Typed);
            }

            Assert.Equal(args, rebuilt);
        }
    }

    private static string Text(Dictionary<string, string> values) =>
        string.Join(' ', values.Select(static pair => $"{pair.Key}={pair.Value}"));
}
