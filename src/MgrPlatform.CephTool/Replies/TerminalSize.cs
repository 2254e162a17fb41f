namespace MgrPlatform.CephTool.Replies;

/// <summary>The terminal's size, for help and for polling commands. A pipe counts as 80 columns wide and infinitely long.</summary>
public static class TerminalSize
{
    private const int DefaultColumns = 80;

    public static int Columns => Console.IsOutputRedirected || Console.WindowWidth <= 0 ? DefaultColumns : Console.WindowWidth;

    /// <summary>The number of rows after which a polling command must repeat its header.</summary>
    public static int Rows => Console.IsOutputRedirected ? int.MaxValue : Math.Max(Console.WindowHeight - 3, 1);
}
