using System.Text.Json;
using System.Xml.Linq;
using MgrPlatform.Commands;
using MgrPlatform.Modules.Control.Lifecycle.Calls;
using MgrPlatform.Modules.Data.Tables;
using MgrPlatform.Modules.Tests.Services;

namespace MgrPlatform.Modules.Tests.Tables;

public sealed class TableFormatsTests
{
    private const string Pools = """
        {"columns": [{"key": "name"}, {"key": "used", "title": "SPACE", "kind": "bytes"}, {"key": "full", "kind": "percent"}],
         "rows": [["a<b", 1536, 1.0], ["no", 0, null]]}
        """;

    [Theory]
    [InlineData("", "NAME    SPACE    FULL\na<b   1.5 KiB  100.0%\nno        0 B       -\n")]
    [InlineData("json", """[{"name":"a<b","used":1536,"full":1},{"name":"no","used":0,"full":null}]""" + "\n")]
    [InlineData("yaml", "- name: a<b\n  used: 1536\n  full: 1\n- name: \"no\"\n  used: 0\n  full: null\n")]
    [InlineData(
        "xml",
        "<rows><row><name>a&lt;b</name><used>1536</used><full>1</full></row><row><name>no</name><used>0</used><full /></row></rows>\n")]
    public void A_table_is_rendered_in_the_requested_format(string format, string expected) =>
        Assert.Equal(expected, Render(Pools, format));

    [Theory]
    [InlineData("plain", "A\n")]
    [InlineData("json-pretty", "[]\n")]
    [InlineData("yaml", "[]\n")]
    [InlineData("xml-pretty", "<rows />\n")]
    public void A_table_without_rows_is_valid_in_every_format(string format, string expected) =>
        Assert.Equal(expected, Render("""{"columns": [{"key": "a"}], "rows": []}""", format));

    [Theory]
    [InlineData("bytes", "1023", "1023 B")]
    [InlineData("bytes", "1048575", "1.0 MiB")]
    [InlineData("bytes", "-1610612736", "-1.5 GiB")]
    [InlineData("bytes", "\"n/a\"", "n/a")]
    [InlineData("number", "18446744073709551615", "18446744073709551615")]
    [InlineData("number", "0.30000000000000004", "0.3")]
    [InlineData("number", "1e999", "1e999")]
    [InlineData("percent", "0.12345", "12.3%")]
    [InlineData("duration", "0", "0s")]
    [InlineData("duration", "0.25", "250ms")]
    [InlineData("duration", "59.99", "1m")]
    [InlineData("duration", "5415", "1h 30m")]
    [InlineData("duration", "-90", "-1m 30s")]
    [InlineData("duration", "1e300", "1.0E+300")]
    [InlineData("time", "1732000000.9", "2024-11-19T07:06:40Z")]
    [InlineData("time", "1732000000000", "1732000000000")]
    [InlineData("text", "\"a\\u001b[2J\\nb\"", "a?[2J b")]
    [InlineData("text", "true", "true")]
    public void A_cell_is_printed_by_its_kind(string kind, string cell, string expected) =>
        Assert.Equal(expected, Render(OneCell(kind, cell), "plain").Split('\n')[1].Trim());

    [Theory]
    [InlineData("1.0", "1")]
    [InlineData("1e-07", "1e-7")]
    [InlineData("1e+16", "10000000000000000")]
    [InlineData("-0.0", "0")]
    public void Python_and_JavaScript_spellings_of_a_number_give_the_same_output(string python, string javaScript) =>
        Assert.Equal(Render(OneCell("number", python), "json-pretty"), Render(OneCell("number", javaScript), "json-pretty"));

    [Fact]
    public void Any_key_and_any_text_give_well_formed_XML()
    {
        var xml = XElement.Parse(Render("""{"columns": [{"key": "1 <a>"}], "rows": [["\u0000\uffff]]>\ud83d\ude00"]]}""", "xml"));

        Assert.Equal("??]]>\U0001F600", xml.Value);
    }

    [Theory]
    [InlineData("[]", "'table' is not an object")]
    [InlineData("""{"columns": []}""", "no columns")]
    [InlineData("""{"columns": [{"key": "a"}, {"key": "a"}]}""", "column 'a' is declared twice")]
    [InlineData("""{"columns": [{"key": "a", "kind": "money"}]}""", "'columns[0].kind' is 'money'")]
    [InlineData("""{"columns": [{"key": "a"}], "rows": [[1], [1, 2]]}""", "'rows[1]' is not a list of 1 cells")]
    [InlineData("""{"columns": [{"key": "a", "kind": "number", "total": true}]}""", "the first column, 'a', cannot have a total")]
    [InlineData("""{"columns": [{"key": "a"}, {"key": "b", "kind": "time", "total": true}]}""", "which cannot have a total")]
    [InlineData("""{"columns": [{"key": "a", "kind": "bytes", "decimals": 1}]}""", "only number and percent can have decimals")]
    [InlineData("""{"columns": [{"key": "a", "kind": "number", "decimals": 10}]}""", "a whole number from 0 to 9")]
    public async Task An_invalid_table_fails_its_command_with_the_reason(string table, string problem)
    {
        var (result, _) = await ExecuteAsync(table, "");

        Assert.Equal(-Errno.Invalid, result.Code);
        Assert.Contains(problem, result.Status, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_console_gets_the_columns_and_the_module_sees_the_format_json()
    {
        var (result, seen) = await ExecuteAsync(OneCell("bytes", "5"), TableFormats.ForConsole);

        Assert.Equal("""{"columns":[{"key":"a","title":"A","kind":"bytes"}],"rows":[[5]]}""", result.OutputText);
        Assert.Equal("json", seen);
    }

    [Theory]
    [InlineData("number", 2, "20", "20.00", "20")]
    [InlineData("number", 2, "1234.565", "1234.57", "1234.57")]
    [InlineData("number", 2, "-0.001", "0.00", "0")]
    [InlineData("number", 2, "1e-300", "0.00", "0")]
    [InlineData("number", 0, "2.5", "3", "3")]
    [InlineData("number", 2, "1e300", "1E+300", "1.0E+300")]
    [InlineData("number", 2, "null", "-", "null")]
    [InlineData("percent", 2, "0.123456", "12.35%", "0.1235")]
    public void A_column_with_decimals_is_rounded_in_every_format(string kind, int decimals, string cell, string plain, string json)
    {
        var table = $$"""{"columns": [{"key": "a", "kind": "{{kind}}", "decimals": {{decimals}} }], "rows": [[{{cell}}]]}""";

        Assert.Equal((plain, $"[{{\"a\":{json}}}]\n"), (Render(table, "plain").Split('\n')[1].Trim(), Render(table, "json")));
    }

    [Theory]
    [InlineData("", "0")]
    [InlineData("0.1 0.2", "0.3")]
    [InlineData("9007199254740993 2", "9007199254740995")]
    [InlineData("1e-30 1e-30", "2.0E-30")]
    [InlineData("1 null", "null")]
    [InlineData("1 \"n/a\"", "null")]
    [InlineData("1e308 1e308", "null")]
    public void A_total_is_the_exact_sum_and_is_unknown_if_a_cell_is(string cells, string total)
    {
        var rows = string.Join(',', cells.Split(' ', StringSplitOptions.RemoveEmptyEntries).Select(static cell => $"[null, {cell}]"));
        var table = $$"""{"columns": [{"key": "a"}, {"key": "b", "kind": "number", "total": true}], "rows": [{{rows}}]}""";

        Assert.EndsWith($"\"total\":{{\"b\":{total}}}}}\n", Render(table, "json"), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("plain", "one\nA\nx\n\nSecond\nA        B\nx      1.0\nTOTAL  1.0\n")]
    [InlineData("yaml", "one:\n- a: x\ntwo:\n  rows:\n  - a: x\n    b: 1\n  total:\n    b: 1\n")]
    [InlineData(
        "xml",
        "<rows><one><item><a>x</a></item></one><two><rows><item><a>x</a><b>1</b></item></rows><total><b>1</b></total></two></rows>\n")]
    [InlineData(
        TableFormats.ForConsole,
        """{"tables":[{"title":"one","columns":[{"key":"a","title":"A","kind":"text"}],"rows":[["x"]]},{"title":"Second","columns":["""
            + """{"key":"a","title":"A","kind":"text"},{"key":"b","title":"B","kind":"number","decimals":1}],"rows":[["x",1]],"""
            + "\"total\":{\"b\":1}}]}")]
    public void Several_tables_are_rendered_in_the_requested_format(string format, string expected)
    {
        var response = JsonElement.Parse("""
            {"retval": 0, "stdout": "", "stderr": "", "tables": [
                {"key": "one", "columns": [{"key": "a"}], "rows": [["x"]]},
                {"key": "two", "title": "Second", "rows": [["x", 1]],
                 "columns": [{"key": "a"}, {"key": "b", "kind": "number", "decimals": 1, "total": true}]}]}
            """);

        Assert.Equal(expected, CommandMessages.Read(response, format, isCephPlugin: false)!.OutputText);
    }

    [Theory]
    [InlineData("""[{"columns": [{"key": "a"}]}]""", "'tables[0].key' is missing")]
    [InlineData("""[{"key": "t", "columns": []}]""", "in the table 't', the table has no columns")]
    [InlineData("""[{"key": "t", "columns": [{"key": "a"}]}, {"key": "t", "columns": [{"key": "a"}]}]""", "table 't' is declared twice")]
    public void An_invalid_list_of_tables_is_refused_with_the_reason(string tables, string problem) => Assert.Equal(
        problem, Assert.Throws<FormatException>(() => TableReply.Find(JsonElement.Parse($$"""{"tables": {{tables}}}"""))).Message);

    private static string OneCell(string kind, string cell) =>
        $$"""{"columns": [{"key": "a", "kind": "{{kind}}"}], "rows": [[{{cell}}]]}""";

    private static string Response(string table) => $$"""{"retval": 0, "stdout": "", "stderr": "", "table": {{table}}}""";

    private static string Render(string table, string format) =>
        CommandMessages.Read(JsonElement.Parse(Response(table)), format, isCephPlugin: false)!.OutputText;

    private static async Task<(CommandResult Result, string? SeenFormat)> ExecuteAsync(string table, string format)
    {
        await using var host = new FakeHost();
        string? seen = null;
        var agent = await host.RunAsync("a", """{"commands": [{"cmd": "a"}]}""", call =>
        {
            seen = call.Parameters.GetProperty("cmd").GetProperty("format").GetString();
            call.Reply(Response(table));
        });
        var request = new CommandRequest(new() { ["prefix"] = "a", ["format"] = format }, default, CommandCaller.Local);
        return (await agent.ExecuteAsync(request, TestContext.Current.CancellationToken), seen);
    }
}
