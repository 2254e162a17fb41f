using System.ComponentModel;
using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using System.Runtime.InteropServices;
using MgrPlatform.PluginSdk;

/// <summary>Performs one operation on a target that the test has set up. The command fails if the operation does.</summary>
public sealed class Probe : MgrModule
{
    private const int Continue = 18;

    [ModuleCommand("probe", Permission = "r", Description = "Perform an operation")]
    public async Task<string> Run(string operation, CancellationToken cancellationToken, string target = "")
    {
        _ = int.TryParse(target, out var number);
        var loopback = new IPEndPoint(IPAddress.Loopback, number & 0xFFFF);
        GC.Collect(); // The runtime may signal its own threads for that.
        switch (operation)
        {
            case "read":
                return File.ReadAllText(target);
            case "planted":
                return Planted.Run(target);
            case "write":
                File.WriteAllText(target, "written");
                break;
            case "stat":
                return $"{new FileInfo(target).Length}";
            case "chmod" when OperatingSystem.IsLinux():
                File.SetUnixFileMode(target, UnixFileMode.UserRead | UnixFileMode.UserWrite);
                break;
            case "copies" when OperatingSystem.IsLinux():
                var source = Path.GetTempFileName();
                File.SetUnixFileMode(source, UnixFileMode.UserRead);
                File.SetLastWriteTimeUtc(source, DateTime.UnixEpoch);
                var copy = new FileInfo(source).CopyTo($"{target}/copy");
                var isSame = copy.UnixFileMode == UnixFileMode.UserRead && copy.LastWriteTimeUtc == DateTime.UnixEpoch;
                return isSame ? "" : throw new IOException("the copy has another mode or time");
            case "copy_to":
                File.Copy(Path.GetTempFileName(), target);
                break;
            case "remove":
                File.Delete(target);
                break;
            case "unix":
                new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified).Connect(new UnixDomainSocketEndPoint(target));
                break;
            case "signal":
                return Kill(number, Continue) == 0 ? "" : throw new Win32Exception();
            case "signal_child":
                var child = Process.Start("/bin/sleep", "60");
                child.Kill();
                child.WaitForExit();
                break;
            case "connect":
                new TcpClient(AddressFamily.InterNetwork).Connect(loopback);
                break;
            case "http":
                var client = new HttpClient(new SocketsHttpHandler { UseProxy = false });
                return await client.GetStringAsync($"http://{loopback}/", cancellationToken);
            case "udp":
                new UdpClient().Send([1], loopback);
                break;
            case "listen":
                var listener = new TcpListener(loopback);
                listener.Start();
                listener.Stop();
                break;
            case "program":
                Process.Start(target).WaitForExit();
                break;
            case "option":
                return $"{await Host.GetCephOptionAsync(target, cancellationToken)}";
            case "document":
                return $"{(await Host.GetAsync(target, cancellationToken))!.Root}";
            default:
                throw new ArgumentException($"no operation {operation}");
        }

        return "";
    }

    [DllImport("libc", EntryPoint = "kill", SetLastError = true)]
    private static extern int Kill(int processId, int signal);
}
