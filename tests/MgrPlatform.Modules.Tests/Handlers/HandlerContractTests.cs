using System.Text.RegularExpressions;
using MgrPlatform.Modules.Control.Lifecycle.Calls;
using MgrPlatform.Modules.Runs.Logs;
using MgrPlatform.TestKit;
using Microsoft.Extensions.Logging;

namespace MgrPlatform.Modules.Tests.Handlers;

/// <summary>Each kind of handler replies and fails in the same way in every language.</summary>
[Trait("tier", "slow")]
public sealed partial class HandlerContractTests
{
    private const string Rows = """[{"name":"a","price":12.5},{"name":"b","price":2.675}]""";
    private const string Summed = """{"rows":[{"name":"a","price":12.5},{"name":"b","price":2.68}],"total":{"price":15.18}}""";
    private const string Both = $$"""{"plain":{{Rows}},"summed":{{Summed}}}""";
    private const string RowsText = "NAME  PRICE\na      12.5\nb     2.675\n";
    private const string SummedText = "Prices\nNAME   PRICE\na      12.50\nb       2.68\nTOTAL  15.18\n";
    private const string Refusal =
        """404 {"type":"about:blank","title":"Not Found","status":404,"detail":"no such tenant","error":"no such tenant"}""";

    private const string RouteFailed = "-5 the route 'GET /act' of module '*' failed; see 'ceph module logs *'";
    private const string Invalid = "cannot have a total";

    private static readonly Row[] Table =
    [
        new("command", "throw", "-22 *it broke*", Outcome.Exception),
        new("command", "hang", "-110 module '*' did not respond to 'act' within 4321 s*", Outcome.Timeout),
        new("command", "invalid", $"-22 *{Invalid}*", Outcome.InvalidResult),
        new("command", "error", "-2 no such tenant"),
        new("command", "refuse", "-2 no such tenant"),
        new("command", "nothing", "0 "),
        new("command", "text", "0 hello"),
        new("command", "reply", "0 helloa note"),
        new("command", "object", "0 {*\"up\": true*}*"),
        new("command", "table", $"0 {RowsText}"),
        new("command", "total", $"0 {SummedText}"),
        new("command", "tables", $"0 plain\n{RowsText}\n{SummedText}"),
        new("command", "findings", "0 *osd.1*is old*"),
        new("command -f xml", "object", "0 {*\"up\": true*}*"), // The handler has run, so the format must not fail it.
        new("command -f json", "table", $"0 {Rows}\n"),
        new("command -f json", "total", $"0 {Summed}\n"),
        new("command -f json", "tables", $"0 {Both}\n"),

        new("route", "throw", RouteFailed, Outcome.Exception),
        new("route", "hang", "-110 module '*' did not respond to 'GET /act' within 4321 s*", Outcome.Timeout),
        new("route", "invalid", RouteFailed, Outcome.InvalidResult),
        new("route", "error", Refusal),
        new("route", "refuse", Refusal),
        new("route", "nothing", "204 "),
        new("route", "text", "200 hello"),
        new("route", "reply", "200 hello"),
        new("route", "object", """200 {"up":true}"""),
        new("route", "table", $"200 {Rows}"),
        new("route", "total", $"200 {Summed}"),
        new("route", "tables", $"200 {Both}"),
        new("route", "findings", """200 {"severity":"info",*"findings":[{*"is old"*"""),
        new("post 4BC3B6 text/plain", "text", "200 Kö"),
        new("post 4BF6 text/plain;charset=ISO-8859-1", "text", "200 Kö"),
        new("post FEFF004B00F6 text/plain;charset=\"utf-16\"", "text", "200 Kö"),
        new("post FFFE4B00F600 text/plain;charset=utf-16", "text", "200 Kö"),
        new("post 004B00F6 text/plain;charset=utf-16be", "text", "200 Kö"),
        new("post FEFF004BD800004B text/plain;charset=utf-16", "text", """400 {*"error":"the request's body is not valid utf-16"}"""),
        new("post 4BF6 text/plain", "text", """400 {*"error":"the request's body is not UTF-8"}"""),
        new("post 4BF6 text/plain;charset=utf-8", "text", """400 {*"error":"the request's body is not valid utf-8"}"""),
        new("post 4BC3B6 text/plain;charset=us-ascii", "text", "400 *"),
        new("post 4BF6 text/plain;charset=koi8-r", "text", "415 *"),

        new("schedule", "throw", "-5 *it broke*", Outcome.Exception),
        new("schedule", "hang", "-5 *its timeout of 4321 s*", Outcome.Timeout),
        new("schedule", "text", "0 *"),

        new("job", "throw", "*it broke*", Outcome.Exception),
        new("job", "hang", "*its timeout of 600 s*", Outcome.Timeout),
        new("job", "error", "*\"blocked\"*no such tenant*"),
        new("job", "text", "*\"done\"*hello*"),

        new("method", "throw", "-22 *it broke*", Outcome.Exception),
        new("method", "hang", "-110 module '*' did not respond within 4321 s", Outcome.Timeout),
        new("method", "text", "0 hello"),

        // A Python caller would take ENOENT for a missing module.
        new("method", "refuse", "-2 *no such tenant", PythonReply: "-22 ErrorResponse: no such tenant"),

        // These have neither a reply nor a timeout.
        new("notification", "throw", "", Outcome.Exception),
        new("options", "throw", "", Outcome.Exception),
    ];

    private enum Outcome
    {
        NoFailure,
        Exception,
        InvalidResult,
        Timeout,
    }

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData("handlers_py", null)]
    [InlineData("handlers_js", "node")]
    [InlineData("handlers_js", "jint")]
    [InlineData("handlers_net", null)]
    public async Task Each_case_has_its_reply_and_only_a_failure_is_logged_counted_and_shown(string module, string? engine)
    {
        await using var host = await HandlerHost.StartAsync(module, engine);
        List<string> mistakes = [];

        foreach (var row in Table)
        {
            var expected = module == "handlers_py" ? row with { Reply = row.PythonReply ?? row.Reply } : row;
            mistakes.AddRange((await FindMistakesAsync(host, expected)).Select(mistake => $"{row.Kind}, {row.Case}: {mistake}"));
        }

        Assert.True(mistakes.Count == 0, string.Join('\n', mistakes));
        var info = await host.InfoAsync("plain");
        Assert.Matches(@"Calls: +\d+ \(4 failed, 2 timed out\)", info);
        Assert.Matches(@"Background: +5 failed, 3 timed out", info);
        Assert.Equal(0, host.Status.Restarts);
    }

    [Theory]
    [InlineData("handlers_py", null)]
    [InlineData("handlers_js", "node")]
    [InlineData("handlers_js", "jint")]
    public async Task The_caller_of_a_scripts_method_gets_the_traceback_of_a_refusal(string module, string? engine)
    {
        await using var host = await HandlerHost.StartAsync(module, engine);
        await host.SelectAsync("refuse");

        var error = await Assert.ThrowsAsync<PluginSdk.ModuleCallException>(host.CallMethodAsync);

        Assert.Matches(StackFrame(), error.Traceback);
        Assert.Equal(0, host.Status.Failures);
    }

    [Fact]
    public async Task A_caller_that_repeats_a_failing_command_cannot_fill_the_log()
    {
        await using var host = await HandlerHost.StartAsync("handlers_py", engine: null);
        await host.SelectAsync("throw");

        for (var call = 0; call < 100; call++)
        {
            await host.CallAsync("command", "throw");
        }

        await host.CallAsync("route", "throw");

        var lines = host.Log.Tail(ModuleLog.KeptLines).Select(static line => line.Text).ToList();
        int Count(string start) => lines.Count(line => line.StartsWith(start, StringComparison.Ordinal));
        Assert.Equal(101, host.Status.Failures);
        Assert.InRange(Count("the command 'act' failed"), HandlerFailures.LoggedBurst, HandlerFailures.LoggedBurst + 2);
        Assert.InRange(Count("the command 'act' keeps failing"), 1, 3);
        Assert.Equal(1, Count("the route 'GET /act' failed"));
    }

    private static async Task<List<string>> FindMistakesAsync(HandlerHost host, Row row)
    {
        await host.SelectAsync(row.Case);
        var (before, seen) = (host.Status, host.Log.After(0, 0).Next);
        List<string> Errors() =>
        [
            .. host.Log.After(seen, ModuleLog.KeptLines).Lines
                .Where(static line => line.Level >= LogLevel.Error).Select(static line => line.Text),
        ];

        var reply = await host.CallAsync(row.Kind, row.Case);
        if (row.Outcome != Outcome.NoFailure)
        {
            await Eventually.SeeAsync(
                () => (host.Status.LastErrorTime, Errors().Count),
                now => now.LastErrorTime != before.LastErrorTime && now.Count > 0,
                $"{row} is reported",
                Token);
        }

        var (after, errors) = (host.Status, Errors());
        var (counts, text) = row.Outcome switch
        {
            Outcome.Exception => ((1L, 0L), "it broke"),
            Outcome.InvalidResult => ((1, 0), Invalid),
            Outcome.Timeout => ((0, 1), "within"),
            _ => ((0, 0), null),
        };
        var counted = (after.Failures - before.Failures, after.Timeouts - before.Timeouts);
        var lastError = (await host.InfoAsync("plain")).Split('\n').FirstOrDefault(static line => line.Contains("Last error:")) ?? "";
        (bool IsRight, string Mistake)[] checks =
        [
            (Matches(row.Reply, reply), $"the reply is <{reply}>"),
            (counted == counts, $"failures and timeouts grew by {counted}"),
            (text is null ? errors.Count == 0 : errors is [var only] && only.Contains(text), $"the log has <{string.Join('|', errors)}>"),
            (row.Outcome != Outcome.Exception || errors.Exists(StackFrame().IsMatch), "the log has no frame of the module"),
            (text is null ? after.LastErrorTime == before.LastErrorTime : lastError.Contains(text), $"module info has <{lastError}>"),
        ];
        return [.. checks.Where(static check => !check.IsRight).Select(static check => check.Mistake)];
    }

    private static bool Matches(string pattern, string text) =>
        Regex.IsMatch(text, $@"\A{string.Join(".*", pattern.Split('*').Select(Regex.Escape))}\z", RegexOptions.Singleline);

    [GeneratedRegex(@"module\.py"", line \d|index\.mjs:\d|at Handlers\.ActAsync")]
    private static partial Regex StackFrame();

    /// <param name="Case">What the module's handlers do.</param>
    /// <param name="Reply">The return code or HTTP status, and the output. An asterisk matches any text.</param>
    private sealed record Row(string Kind, string Case, string Reply, Outcome Outcome = Outcome.NoFailure, string? PythonReply = null);
}
