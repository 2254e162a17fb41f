namespace MgrPlatform.Configuration.Tests;

/// <summary>Replays values.tsv, which <c>tests/assets/configuration/record.sh</c> records from ceph-conf 16.2, 18.2 and 20.2.</summary>
public sealed class RecordedValueTests
{
    private const string Rejected = "!";

    // 18.2 and 20.2 ignore what follows the digits, and read these as 200, 500 and 150 ms. 16.2 rejects them, and so does mgrp.
    private static readonly string[] MisreadMilliseconds = ["200s", "500m", "150.5"];

    public static TheoryData<string, string, string> Rows
    {
        get
        {
            TheoryData<string, string, string> rows = [];
            foreach (var cells in File.ReadLines(Path.Combine(AppContext.BaseDirectory, "values.tsv")).Skip(1).Select(Split))
            {
                // Where the releases differ, a later one accepts more.
                var isMisread = cells[0] == "millisecs" && MisreadMilliseconds.Contains(cells[1]);
                rows.Add(cells[0], cells[1], isMisread ? cells[2] : cells[4]);
            }

            return rows;
        }
    }

    [Theory]
    [MemberData(nameof(Rows))]
    public void An_option_value_is_parsed_as_Ceph_parses_it(string type, string text, string expected)
    {
        var option = new ConfigOption("any", type, "advanced", true, "", []);

        Assert.Equal(expected, ConfigValue.TryParse(option, text, out var value, out _) ? value : Rejected);
    }

    private static string[] Split(string row) => row.Split('\t');
}
