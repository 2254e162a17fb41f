using System.Text;

namespace MgrPlatform.SharedRunner;

/// <summary>The console: what a module prints goes to its own log.</summary>
internal sealed class TenantWriter(int stream, TextWriter otherwise) : TextWriter
{
    public override Encoding Encoding => Encoding.UTF8;

    public override void Write(char value) => Write(value.ToString());

    public override void Write(char[] buffer, int index, int count) => Write(new string(buffer, index, count));

    public override void WriteLine(string? value) => Write(value + '\n');

    public override void Write(string? value)
    {
        if (Tenant.Current is { } tenant)
        {
            tenant.Print(stream, value ?? "");
        }
        else
        {
            otherwise.Write(value);
        }
    }
}
