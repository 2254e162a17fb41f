using System.Globalization;
using MgrPlatform.Commands;
using MgrPlatform.Monitor.Commands;
using MgrPlatform.Monitor.Services.Osd.Crush;
using MgrPlatform.Monitor.Services.Osd.Texts;

namespace MgrPlatform.Monitor.Services.Osd;

/// <summary>
/// Recognizes when the two CRUSH commands that an OSD sends at each start would change nothing. Any monitor can then reply from its
/// committed map, without the leader and without waiting for an epoch.
/// </summary>
internal sealed class OsdStartupCommands(OsdMapService service)
{
    /// <summary>The result of <c>osd crush create-or-move</c> if the OSD is at that location already.</summary>
    public CommandResult? CheckLocation(CommandCall call)
    {
        var map = service.Map;
        var osd = call.Arguments.Osd();
        return map.Exists(osd) && map.Client.Crush?.IsAt(osd, call.Arguments.Location()) == true
            ? CommandResult.FromStatus($"create-or-move updated {DescribeMove(call)}")
            : null;
    }

    /// <summary>The result of <c>osd crush set-device-class</c> if it names one OSD, which has that class already.</summary>
    public CommandResult? CheckClass(CommandCall call)
    {
        var map = service.Map;
        var name = call.Arguments.String("class");
        if (call.Arguments.Strings("ids") is not [var id] || !OsdArguments.TryId(id, out var osd) || !map.Exists(osd))
        {
            return null;
        }

        var status = $"{DescribeSameClass(osd, name)}set osd(s)  to class '{name}'";
        return map.Client.Crush?.ClassOf(osd) == name ? CommandResult.FromStatus(status) : null;
    }

    public static string DescribeMove(CommandCall call) =>
        $"item name 'osd.{call.Arguments.Osd()}' weight {NumberFormat.Number(call.Arguments.Real("weight"))} "
        + $"at location {OsdArguments.Text(call.Arguments.Location())} to crush map";

    public static string DescribeSameClass(int osd, string name) => string.Create(
        CultureInfo.InvariantCulture,
        $"osd.{osd} already set to class {name}. set-device-class item id {osd} name 'osd.{osd}' device_class '{name}': no change. ");
}
