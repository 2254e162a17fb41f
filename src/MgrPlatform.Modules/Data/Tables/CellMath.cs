using System.Globalization;
using System.Text.Json;
using static MgrPlatform.Modules.Data.Basics.DeclarationFields;

namespace MgrPlatform.Modules.Data.Tables;

/// <summary>Rounds and adds cells. It calculates in decimal, so that 2.675 rounds up and 0.1 + 0.2 is 0.3.</summary>
internal static class CellMath
{
    // Sums of a table's cells below this size cannot overflow a decimal.
    private const double MaxDecimal = 1e21;

    // A decimal would lose digits of a number below this size.
    private const double MinDecimal = 1e-11;

    private static readonly JsonElement Unknown = JsonElement.Parse("null");

    public static JsonElement Round(JsonElement cell, ResultColumn column)
    {
        if (column.Decimals is not { } decimals || Finite(cell) is not (> -MaxDecimal and < MaxDecimal))
        {
            return cell;
        }

        var digits = column.Kind == CellKind.Percent ? decimals + 2 : decimals;
        return Cell(Math.Round(cell.GetDecimal(), digits, MidpointRounding.AwayFromZero));
    }

    /// <returns>A null cell unless every cell is a number, because a missing value does not mean zero.</returns>
    public static JsonElement Sum(IReadOnlyList<JsonElement> cells)
    {
        if (cells.Any(static cell => Finite(cell) is null))
        {
            return Unknown;
        }

        if (cells.All(static cell => Math.Abs(cell.GetDouble()) is 0 or (> MinDecimal and < MaxDecimal)))
        {
            return Cell(cells.Sum(static cell => cell.GetDecimal()));
        }

        var sum = cells.Sum(static cell => cell.GetDouble());
        return double.IsFinite(sum) ? JsonElement.Parse(sum.ToString("R", CultureInfo.InvariantCulture)) : Unknown;
    }

    // Without trailing zeros, a whole number is read as an integer and keeps all its digits.
    private static JsonElement Cell(decimal value) =>
        JsonElement.Parse((decimal.IsInteger(value) ? decimal.Truncate(value) : value).ToString(CultureInfo.InvariantCulture));
}
