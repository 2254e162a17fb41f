using System.Runtime.InteropServices;

namespace MgrPlatform.Linux.Sandbox;

/// <summary>The system calls that build a Landlock ruleset. A failure throws a Win32Exception with the errno.</summary>
public static unsafe class Landlock
{
    private const int InvalidArgument = 22;
    private const int PathRuleType = 1;
    private const int PortRuleType = 2;
    private const int QueryVersion = 1;

    /// <summary>The ABI that the kernel reports; negative without Landlock.</summary>
    public static int QueryAbi() => (int)Libc.Call(SystemCall.LandlockCreateRuleset, 0, 0, QueryVersion);

    /// <summary>Whether the kernel accepts a ruleset that handles these rights.</summary>
    public static bool CanHandle(ulong files, ulong network, ulong scopes)
    {
        var ruleset = TryCreate(files, network, scopes);
        if (ruleset < 0)
        {
            return false;
        }

        Close(ruleset);
        return true;
    }

    /// <returns>The descriptor of a ruleset without rules, which the caller closes.</returns>
    public static int Create(ulong files, ulong network, ulong scopes) =>
        SandboxError.Check(TryCreate(files, network, scopes), "landlock_create_ruleset");

    /// <summary>Does nothing if the path cannot be opened.</summary>
    /// <param name="fileRights">The rights to grant instead if the path is not a directory.</param>
    public static void AllowPath(int ruleset, string path, ulong rights, ulong fileRights)
    {
        var descriptor = Libc.Open(path, Libc.PathOnly | Libc.CloseOnExec);
        if (descriptor < 0)
        {
            return;
        }

        try
        {
            var result = AddRule(ruleset, PathRuleType, rights, descriptor);
            if (result < 0 && Marshal.GetLastPInvokeError() == InvalidArgument)
            {
                result = AddRule(ruleset, PathRuleType, fileRights, descriptor);
            }

            SandboxError.Check(result, $"the Landlock rule for {path}");
        }
        finally
        {
            Libc.Close(descriptor);
        }
    }

    public static void AllowPort(int ruleset, int port, ulong rights) =>
        SandboxError.Check(AddRule(ruleset, PortRuleType, rights, port), $"the Landlock rule for port {port}");

    public static void Close(int ruleset) => Libc.Close(ruleset);

    private static int TryCreate(ulong files, ulong network, ulong scopes)
    {
        var attributes = stackalloc ulong[] { files, network, scopes };
        return (int)Libc.Call(SystemCall.LandlockCreateRuleset, (nint)attributes, 3 * sizeof(ulong));
    }

    /// <summary>Both kinds of rule are the rights followed by a little-endian number.</summary>
    private static nint AddRule(int ruleset, int type, ulong rights, int target)
    {
        var rule = stackalloc ulong[] { rights, (ulong)target };
        return Libc.Call(SystemCall.LandlockAddRule, ruleset, type, (nint)rule);
    }
}
