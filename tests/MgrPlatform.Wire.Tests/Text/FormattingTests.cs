using System.Globalization;
using MgrPlatform.Wire.Primitives;
using MgrPlatform.Wire.Text;

namespace MgrPlatform.Wire.Tests.Text;

public sealed class FormattingTests
{
    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(5)]
    public void Fixed_decimals_are_those_of_the_standard_format(int decimals)
    {
        var random = new Random(decimals);
        List<double> values = [0, -0.0, -1.5, 1e300, double.Epsilon, double.NaN, double.PositiveInfinity];
        for (var i = 0; i < 5000; i++)
        {
            var tie = (i + 0.5) / Math.Pow(10, decimals);
            values.AddRange(tie, Math.BitDecrement(tie), Math.BitIncrement(tie), Math.Pow(10, (random.NextDouble() * 22) - 8));
        }

        Assert.Equal(
            values.Select(value => value.ToString($"F{decimals}", CultureInfo.InvariantCulture)),
            values.Select(value => Numbers.Fixed(value, decimals)));
    }

    [Theory]
    [InlineData(1_030, "1.0 KiB", "1.03k")]
    [InlineData(10_230, "10 KiB", "10.23k")]
    [InlineData(123_456, "121 KiB", "123.46k")]
    [InlineData(999_999, "977 KiB", "1000.0k")]
    public void A_size_has_as_many_decimals_as_fit_seven_places(long value, string bytes, string count) =>
        Assert.Equal((bytes, count), (Sizes.Bytes(value), Sizes.Count(value)));

    [Fact]
    public void The_longest_IDs_and_versions_are_complete()
    {
        Assert.Equal("-9223372036854775808.ffffffff", new PgId(long.MinValue, uint.MaxValue).ToString());
        Assert.Equal("4294967295'18446744073709551615", new EVersion(ulong.MaxValue, uint.MaxValue).ToString());
    }

    [Fact]
    public void A_table_pads_by_characters_and_holds_cells_of_any_length()
    {
        var wide = new string('x', 1000);
        var table = new TextTable(("A", true), ("B", false)) { HeadingsFollow = true };
        table.Add("größe", "");
        table.Add("ü", wide);

        Assert.Equal($"    A  {"B",-1000}\ngröße  {"",1000}\n    ü  {wide}\n", table.ToString());
    }
}
