using System.Text;

namespace MgrPlatform.Cli.Daemons;

/// <summary>Tells whoever has started this daemon how it is, in the words of sd_notify(3).</summary>
internal static class ServiceManager
{
    public const string SocketVariable = "NOTIFY_SOCKET";
    public const string Ready = "READY=1";

    public static void SayReady(string status) => Say($"{Ready}\nSTATUS={status}");

    public static void SayStopping() => Say("STOPPING=1");

    private static void Say(string state)
    {
        if (Environment.GetEnvironmentVariable(SocketVariable) is ['/' or '@', ..] path)
        {
            Datagram.TrySend(path[0] == '@' ? '\0' + path[1..] : path, Encoding.UTF8.GetBytes(state));
        }
    }
}
