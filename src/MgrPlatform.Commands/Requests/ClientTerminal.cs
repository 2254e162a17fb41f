using System.Text.Json.Nodes;

namespace MgrPlatform.Commands;

/// <summary>
/// The terminal that shows a reply. mgrp's clients describe it in undeclared members of the command, which Ceph's daemons ignore.
/// </summary>
public sealed record ClientTerminal(int Columns, bool HasColor)
{
    private const string ColumnsMember = "mgrp_columns";
    private const string ColorMember = "mgrp_color";
    private const int MinColumns = 40;

    /// <returns>Null if the client has described none.</returns>
    public static ClientTerminal? Of(JsonObject command) =>
        command[ColumnsMember] is JsonValue value && value.TryGetValue<int>(out var columns)
            ? new ClientTerminal(Math.Max(columns, MinColumns), command[ColorMember]?.ToString() == "true")
            : null;

    public static void RemoveFrom(JsonObject command)
    {
        command.Remove(ColumnsMember);
        command.Remove(ColorMember);
    }

    public void AddTo(JsonObject command)
    {
        command[ColumnsMember] = Columns;
        command[ColorMember] = HasColor;
    }
}
