"""Tags added form fields as ``Form`` for screen readers (ISO 14289-1, 7.18.4; ISO 32000-1, 14.7.4)."""

from pyhanko.pdf_utils.generic import (
    ArrayObject,
    DictionaryObject,
    IndirectObject,
    NameObject,
    NumberObject,
    TextStringObject,
)

from suyton.adapters.documents.signing.revision import Revision


def add_field_to_structure_tree(revision: Revision, field: IndirectObject) -> None:
    """Append the field to the PDF's structure tree. Do nothing if the PDF is untagged."""
    if "/StructTreeRoot" not in revision.root:
        return
    tags = revision.root["/StructTreeRoot"]
    children = tags["/K"]
    document = children.raw_get(0) if isinstance(children, ArrayObject) else tags.raw_get("/K")
    widget = field.get_object()
    element = DictionaryObject(
        {
            NameObject("/Type"): NameObject("/StructElem"),
            NameObject("/S"): NameObject("/Form"),
            NameObject("/P"): document,
            NameObject("/Pg"): widget.raw_get("/P"),
            NameObject("/Alt"): TextStringObject(widget["/TU"]),
            NameObject("/K"): DictionaryObject({NameObject("/Type"): NameObject("/OBJR"), NameObject("/Obj"): field}),
        }
    )
    reference = revision.add_object(element)
    document_element = document.get_object()
    document_element["/K"].append(reference)
    revision.update_container(document_element["/K"])
    widget[NameObject("/StructParent")] = _add_to_parent_tree(revision, tags, reference)


def _add_to_parent_tree(revision: Revision, tags: DictionaryObject, element: IndirectObject) -> NumberObject:
    """Add the element to the PDF's parent tree (ISO 32000-1, 7.9.7); return its key."""
    number = NumberObject(int(tags["/ParentTreeNextKey"]))
    tree = tags["/ParentTree"]
    if "/Nums" in tree:
        tree["/Nums"].extend([number, element])
        revision.update_container(tree["/Nums"])
    else:
        leaf = DictionaryObject(
            {NameObject("/Limits"): ArrayObject([number, number]), NameObject("/Nums"): ArrayObject([number, element])}
        )
        tree["/Kids"].append(revision.add_object(leaf))
        revision.update_container(tree["/Kids"])
    tags[NameObject("/ParentTreeNextKey")] = NumberObject(int(number) + 1)
    revision.update_container(tags)
    return number
