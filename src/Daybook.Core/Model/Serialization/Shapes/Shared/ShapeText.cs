using System.Globalization;
using System.Text;

namespace Daybook.Core.Model;

/// <summary>
/// Writes a shape on one line: <c>{ lines: [{ item: string }], way: enum(Post = 0, Van = 1) }</c>. The order of members and the names of
/// classes do not appear. The grammar is in docs/reference/stored-types.md.
/// </summary>
internal sealed class ShapeText
{
    private readonly StringBuilder _text = new();
    private readonly Dictionary<Shape, int> _objects = [];

    public static string Of(Shape shape)
    {
        var writer = new ShapeText();
        writer.Write(shape);
        return writer._text.ToString();
    }

    /// <summary>Whether a character may appear in a name without quotes.</summary>
    public static bool IsPlain(char c) => char.IsLetterOrDigit(c) || c is '_' or '$' or '-' or '.';

    private void Write(Shape shape)
    {
        switch (shape.Kind)
        {
            case ShapeKind.Named:
                _text.Append(shape.Name);
                break;
            case ShapeKind.Nullable:
                Write(shape.Item!);
                _text.Append('?');
                break;
            case ShapeKind.List or ShapeKind.Map:
                WriteCollection(shape);
                break;
            case ShapeKind.Enum:
                WriteEnum(shape);
                break;
            default:
                WriteObject(shape);
                break;
        }
    }

    private void WriteCollection(Shape shape)
    {
        _text.Append('[');
        if (shape.Key is not null)
        {
            Write(shape.Key);
            _text.Append(" => ");
        }
        Write(shape.Item!);
        _text.Append(']');
    }

    private void WriteEnum(Shape shape)
    {
        var constants = shape.Constants.OrderBy(constant => constant.Number).ThenBy(constant => constant.Name, StringComparer.Ordinal)
            .Select(constant => $"{Quoted(constant.Name)} = {constant.Number.ToString(CultureInfo.InvariantCulture)}" +
                (constant.Text is null ? "" : $" as {Quoted(constant.Text)}"));
        _text.Append("enum(").Append(string.Join(", ", constants)).Append(')');
    }

    private void WriteObject(Shape shape)
    {
        if (_objects.TryGetValue(shape, out var number))
        {
            _text.Append('@').Append(number.ToString(CultureInfo.InvariantCulture));
            return;
        }
        _objects.Add(shape, _objects.Count);
        _text.Append("{ ");
        WriteMembers(shape.Members);
        _text.Append(shape.Members.Count == 0 ? "}" : " }");
        if (shape.Variants.Count == 0)
            return;
        _text.Append(" by ").Append(Quoted(shape.Discriminator)).Append(" (");
        WriteMembers(shape.Variants);
        _text.Append(')');
    }

    private void WriteMembers(List<ShapeMember> members)
    {
        var separator = "";
        foreach (var member in members.OrderBy(member => member.Name, StringComparer.Ordinal))
        {
            _text.Append(separator).Append(Quoted(member.Name)).Append(": ");
            Write(member.Shape);
            separator = ", ";
        }
    }

    public static string Quoted(string name) => name.Length > 0 && name.All(IsPlain) ? name
        : $"\"{string.Concat(name.Select(c => IsPlain(c) ? c.ToString() : "%" + ((int)c).ToString("X4", CultureInfo.InvariantCulture)))}\"";
}
