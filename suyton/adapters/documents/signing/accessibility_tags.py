"""Tags added form fields as ``Form`` for screen readers (ISO 14289-1, 7.18.4; ISO 32000-1, 14.7.4)."""

from pyhanko.pdf_utils.generic import (
    ArrayObject,
    DictionaryObject,
    IndirectObject,
    NameObject,
    NumberObject,
    TextStringObject,
)

from suyton.adapters.documents.signing.incremental_update import Revision


def add_field_to_structure_tree(revision: Revision, field: IndirectObject) -> None:
    """Append the field to the PDF's structure tree. Do nothing if the PDF is untagged."""
    if "/StructTreeRoot" not in revision.root:
        return

    tree_root = revision.root["/StructTreeRoot"]
    children = tree_root["/K"]
    document_reference = children.raw_get(0) if isinstance(children, ArrayObject) else tree_root.raw_get("/K")
    widget = field.get_object()
    element = DictionaryObject(
        {
            NameObject("/Type"): NameObject("/StructElem"),
            NameObject("/S"): NameObject("/Form"),
            NameObject("/P"): document_reference,
            NameObject("/Pg"): widget.raw_get("/P"),
            NameObject("/Alt"): TextStringObject(widget["/TU"]),
            NameObject("/K"): DictionaryObject({NameObject("/Type"): NameObject("/OBJR"), NameObject("/Obj"): field}),
        }
    )

    reference = revision.add_object(element)
    document_element = document_reference.get_object()
    document_element["/K"].append(reference)
    revision.update_container(document_element["/K"])
    widget[NameObject("/StructParent")] = _add_to_parent_tree(revision, tree_root, reference)


def _add_to_parent_tree(revision: Revision, tree_root: DictionaryObject, element: IndirectObject) -> NumberObject:
    """Add the element to the PDF's parent tree (ISO 32000-1, 7.9.7); return its key."""
    key = NumberObject(int(tree_root["/ParentTreeNextKey"]))
    parent_tree = tree_root["/ParentTree"]
    if "/Nums" in parent_tree:
        parent_tree["/Nums"].extend([key, element])
        revision.update_container(parent_tree["/Nums"])
    else:
        leaf = DictionaryObject(
            {NameObject("/Limits"): ArrayObject([key, key]), NameObject("/Nums"): ArrayObject([key, element])}
        )
        parent_tree["/Kids"].append(revision.add_object(leaf))
        revision.update_container(parent_tree["/Kids"])

    tree_root[NameObject("/ParentTreeNextKey")] = NumberObject(int(key) + 1)
    revision.update_container(tree_root)
    return key
